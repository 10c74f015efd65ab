package dev.incumbent.monitor.health;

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
            election.leader().filter(it -> isOwed).map(it -> it.candidate().value()),
            (status.isFailed() ? status.lastFailure() : status.lastSuccess())
                .map(ElectionJobs::outcome),
            status.lastSuccess().map(PeriodicRun::start),
            status.isFailed(),
            status.isOverdue(now),
            paused));
  }

  /** The runs that the election still records, newest first. */
  public static List<Outcome> runs(ElectionHealth election) {
    // The last success and failure outlive the history of leaderships.
    Map<Instant, Outcome> runs = new TreeMap<>(Comparator.reverseOrder());
    Stream.concat(
            Stream.of(election.endedRuns().lastSuccess(), election.records().lastFailure()),
            election.view().history().stream().map(JobRecord::runOf))
        .flatMap(Optional::stream)
        .forEach(run -> runs.put(run.start(), outcome(run)));
    return List.copyOf(runs.values());
  }

  private static Outcome outcome(PeriodicRun run) {
    boolean hasCode = run.result() == PeriodicRun.Result.FAILED && run.exitCode().isPresent();
    return new Outcome(
        Output.word(run.result()),
        run.host(),
        run.start(),
        run.duration(),
        hasCode ? "exit code " + run.exitCode().getAsInt() : "");
  }
}
