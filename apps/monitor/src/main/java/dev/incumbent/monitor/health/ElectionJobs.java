package dev.incumbent.monitor.health;

import dev.incumbent.election.ElectionView;
import dev.incumbent.internal.ServiceErrors;
import dev.incumbent.jobs.JobSummary;
import dev.incumbent.jobs.JobSummary.Outcome;
import dev.incumbent.output.Output;
import dev.incumbent.periodic.JobRecord;
import dev.incumbent.periodic.JobSchedule;
import dev.incumbent.periodic.JobStatus;
import dev.incumbent.periodic.PeriodicRun;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The status of a job whose runs its election records: a command, or {@code LeadOptions.every}. */
public final class ElectionJobs {
  /** How many ended leaderships a coordinator keeps. A listing does not report the setting. */
  private static final int DEFAULT_HISTORY = 16;

  private ElectionJobs() {}

  /** Empty if the election has no schedule. */
  static Optional<JobSummary> summary(ElectionHealth election, Instant now) {
    JobStatus status = election.records();
    if (status.schedule().isEmpty()) {
      return Optional.empty();
    }
    JobSchedule schedule = status.schedule().get();
    boolean paused = election.view().conditions().paused();
    boolean followsClock = schedule.anchor().isPresent() || schedule.cron().isPresent();
    Instant due = status.dueAt().orElseThrow();
    // A leader of LeadOptions.every keeps the election between two runs.
    boolean isOwed =
        status.lastSuccess().filter(it -> schedule.isSamePeriod(it.start(), now)).isEmpty();
    return Optional.of(
        new JobSummary(
            schedule.toString(),
            Optional.of(due.isAfter(now) || !followsClock ? due : schedule.nextStart(now))
                .filter(it -> !paused && it.isAfter(now)),
            Optional.of(due).filter(now::isAfter),
            election.leader().filter(_ -> isOwed).map(it -> it.candidate().value()),
            (status.isFailed() ? status.lastFailure() : status.lastSuccess())
                .map(ElectionJobs::outcome),
            status.lastSuccess().map(PeriodicRun::start),
            status.isFailed(),
            status.isOverdue(now),
            paused));
  }

  /** The runs that the election still records, newest first. */
  public static List<Outcome> runs(ElectionHealth election) {
    // Each record repeats the last success and failure, which so outlive their own leaderships.
    Map<Instant, Outcome> runs = new TreeMap<>(Comparator.reverseOrder());
    List<ElectionView.Past> history = election.view().history();
    Stream.concat(
            history.stream().flatMap(it -> JobRecord.read(it).stream()),
            Stream.of(election.endedRuns()))
        .flatMap(ElectionJobs::lastRuns)
        .forEach(run -> runs.put(run.start(), outcome(run)));
    for (ElectionView.Past past : history) {
      JobRecord.runOf(past)
          .ifPresent(it -> runs.put(it.start(), outcome(it, ServiceErrors.of(past))));
    }
    return List.copyOf(runs.values());
  }

  private static Stream<PeriodicRun> lastRuns(JobStatus status) {
    return Stream.concat(status.lastSuccess().stream(), status.lastFailure().stream());
  }

  /**
   * The recorded runs that did not succeed, also those of a service or a one-off command. Only a
   * job must finish, so any other work that was cut short has not failed.
   */
  public static List<Outcome> failures(ElectionHealth election) {
    if (election.records().lastFailure().isEmpty()) {
      return List.of();
    }
    return runs(election).stream()
        .filter(it -> !it.result().equals(Output.word(PeriodicRun.Result.SUCCEEDED)))
        .filter(it ->
            election.kind() == ElectionHealth.Kind.JOB
                || !it.result().equals(Output.word(PeriodicRun.Result.CUT_SHORT)))
        .toList();
  }

  /**
   * Since when the election records each of a job's failures; empty if it does so from the start. A
   * failure ends its leadership, so it is lost only with the history's oldest entries, or if its
   * host crashed and no record repeats it.
   */
  public static Optional<Instant> completeSince(ElectionHealth election) {
    if (election.job().isEmpty()) {
      return Optional.empty();
    }
    List<ElectionView.Past> history = election.view().history();
    List<Instant> starts = runs(election).stream().map(Outcome::start).toList();
    for (ElectionView.Past past : history) {
      Instant granted = Instant.ofEpochMilli(past.grantedAtMillis());
      Instant ended = Instant.ofEpochMilli(past.endedAtMillis());
      if (JobStatus.isCutShort(past.reason())
          && JobRecord.read(past).isEmpty()
          && starts.stream().noneMatch(it -> !it.isBefore(granted) && !it.isAfter(ended))) {
        return Optional.of(ended);
      }
    }
    if (history.isEmpty()) {
      return election.view().holder().isPresent() ? Optional.empty() : starts.stream().findFirst();
    }
    // A host's clock can date its own run before the grant.
    Instant oldest =
        Stream.concat(
                Stream.of(Instant.ofEpochMilli(history.getLast().grantedAtMillis())),
                JobRecord.runOf(history.getLast()).map(PeriodicRun::start).stream())
            .min(Comparator.naturalOrder())
            .orElseThrow();
    // If all runs ended alike, no record repeats an earlier one.
    boolean isFull = history.size() == DEFAULT_HISTORY && history.getLast().token().value() > 1;
    return Optional.of(oldest).filter(it -> isFull || starts.stream().anyMatch(it::isAfter));
  }

  private static Outcome outcome(PeriodicRun run) {
    return outcome(run, Optional.empty());
  }

  private static Outcome outcome(PeriodicRun run, Optional<String> error) {
    boolean hasCode = run.result() == PeriodicRun.Result.FAILED && run.exitCode().isPresent();
    return new Outcome(
        Output.word(run.result()),
        run.host(),
        run.start(),
        run.duration(),
        hasCode ? "exit code " + run.exitCode().getAsInt() : error.orElse(""));
  }
}
