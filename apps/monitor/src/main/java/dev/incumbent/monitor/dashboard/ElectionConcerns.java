package dev.incumbent.monitor.dashboard;

import dev.incumbent.election.Conditions;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.internal.ServiceErrors;
import dev.incumbent.jobs.CronSchedule;
import dev.incumbent.jobs.JobInfo;
import dev.incumbent.jobs.JobSummary;
import dev.incumbent.jobs.RunQueries;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import dev.incumbent.jobs.internal.JobArguments;
import dev.incumbent.monitor.dashboard.Concern.Remedy;
import dev.incumbent.monitor.format.HealthOutput;
import dev.incumbent.monitor.health.ElectionHealth;
import dev.incumbent.monitor.health.ElectionHealth.Kind;
import dev.incumbent.monitor.health.ElectionHealth.Problem;
import dev.incumbent.monitor.health.RecentError;
import dev.incumbent.monitor.read.JobSource;
import dev.incumbent.output.ShellWords;
import dev.incumbent.periodic.JobRecord;
import dev.incumbent.periodic.JobSchedule;
import dev.incumbent.periodic.PeriodicRun;
import dev.incumbent.spi.Secrets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Explains the problems of one election, and what fixes them. A detail states only the cause,
 * because the page groups the concerns that have the same one.
 *
 * @param source where the job table is, if one is read
 */
record ElectionConcerns(
    ElectionHealth election, Optional<JobSource> source, LeaseWaits waits, Instant now) {
  private static final int MAX_ERROR_LENGTH = 300;

  /** A live replica starts a due retry well within this time. */
  private static final Duration RETRY_GRACE = Duration.ofMinutes(1);

  private static final String RUN_INSTANT = "Fix the cause, then run that instant";
  private static final String RUN_UNKNOWN =
      "Check its effects. If a repeat is safe, run that instant";
  private static final String TYPE = "\\w+\\.[\\w.$]+(?:Exception|Error)\\b";

  /** A job appends the root cause to its error, unless the wrapper's message quotes it. */
  private static final Pattern WRAPPED =
      Pattern.compile("(?s)^(\\w+\\..*); caused by (.+)|^(" + TYPE + ".*): (" + TYPE + ".*)");

  ElectionConcerns(ElectionHealth election, Optional<JobSource> source, Instant now) {
    this(election, source, LeaseWaits.NONE, now);
  }

  /** The most urgent first. */
  List<Concern> concerns() {
    return election.problems().stream().map(it -> addError(it, explain(it))).toList();
  }

  private Optional<RecentError> recentError() {
    return RecentError.of(election, now);
  }

  /**
   * The error that explains why a job is overdue. A run's error does so only while that run
   * continues or waits for its retry, because it keeps no later run from starting.
   */
  private Optional<RecentError> obstacle() {
    JobSummary job = election.job().orElseThrow();
    return election.row().isEmpty() || job.runningOn().isPresent() || awaitsRetry()
        ? recentError()
        : RecentError.ofLeaders(election, now)
            .filter(error -> job.dueSince().filter(error.at()::isBefore).isEmpty());
  }

  private boolean awaitsRetry() {
    return election
        .row()
        .flatMap(JobInfo::lastRun)
        .flatMap(RunRecord::retryAt)
        .filter(it -> it.plus(RETRY_GRACE).isAfter(now))
        .isPresent();
  }

  private Concern addError(Problem problem, Concern concern) {
    return switch (problem) {
      case OVERDUE -> obstacle().map(concern::causedBy).orElse(concern);
      case BLOCKED, NO_LEADER, NO_OWNER, FAILED, FAILING, FLAPPING, RETRYING ->
          recentError().map(concern::causedBy).orElse(concern);
      case UNREADABLE, SLOW, LONG_HOLD, PAUSED, NO_STANDBY -> concern;
    };
  }

  private Concern explain(Problem problem) {
    return switch (problem) {
      case BLOCKED -> blocked(election.view().conditions());
      case NO_LEADER -> awaitingLease(problem).orElseGet(this::noLeader);
      case UNREADABLE -> unreadable();
      case NO_OWNER -> awaitingLease(problem).orElseGet(this::noOwner);
      case OVERDUE -> overdue(election.job().orElseThrow());
      case FAILED -> concern(problem, withLog(failure(election.job().orElseThrow())), runAgain());
      case FAILING ->
          concern(
              problem,
              election.lastError().orElseThrow(),
              show("Read the leader's log. To find the leader"));
      case FLAPPING -> flapping();
      case RETRYING ->
          concern(
              problem,
              "A run has failed, and is being retried"
                  + error(election.job().flatMap(JobSummary::lastResult).orElseThrow().error()),
              jobs("See its attempts", "history"));
      case SLOW -> slow();
      case LONG_HOLD -> longHold(election.leader().orElseThrow());
      case PAUSED -> paused();
      case NO_STANDBY ->
          concern(
              problem,
              "No candidate can take over if %s fails."
                  .formatted(election.leader().orElseThrow().candidate()),
              run("Start another replica, or on a second host", "-- <command>"));
    };
  }

  private Concern blocked(Conditions conditions) {
    if (conditions.heldOff()) {
      return concern(
          Problem.BLOCKED,
          "The cluster was restored from a backup, and waits for earlier leases to end.",
          new Remedy("See how long that takes", "incumbent status"));
    }
    if (conditions.lockDelay().isPresent()) {
      Conditions.LockDelay delay = conditions.lockDelay().get();
      return concern(
          Problem.BLOCKED,
          "A lock delay of %s follows an unconfirmed end."
              .formatted(JobSchedule.text(Duration.ofMillis(delay.millis()))),
          command(
              "Wait, or verify that its processes are dead and then",
              "confirm-dead",
              "--token " + delay.token()));
    }
    Conditions.FailedPromotion failed = conditions.failedPromotion().orElseThrow();
    return concern(
        Problem.BLOCKED,
        "The promotion of " + failed.candidate() + " failed" + error(failed.detail()),
        // Only a predecessor that did not end cleanly leaves a fence to retire.
        !hasPredecessor()
            ? show("Fix the error, then check")
            : new Remedy(
                "Fix the error. Only if a predecessor's fence no longer exists",
                command("", "fence retire", "").command() + " <fence>"));
  }

  private Optional<Concern> awaitingLease(Problem problem) {
    return election
        .view()
        .holder()
        .filter(_ -> waits.isWaiting(election, now))
        .map(holder ->
            concern(
                problem,
                "The last leader has stopped renewing. %s is waiting for the old lease of %s to end."
                    .formatted(
                        election.view().queue().getLast().candidate(),
                        JobSchedule.text(Duration.ofMillis(holder.ttlMillis()))),
                show("If that replica is alive, it takes over by itself. To check")));
  }

  private Concern noOwner() {
    return concern(
        Problem.NO_OWNER,
        "No member of the group is serving these shards.",
        new Remedy(
            "Start a member of the group, then check",
            "incumbent list --prefix="
                + ShellWords.quote(election.shard().orElseThrow().group() + "/")));
  }

  /**
   * A leader that is cut off may still write, and a deletion would let the next one lead without
   * fencing it. None is offered for work that has just failed either, because it is still in use.
   */
  private Concern noLeader() {
    if (recentError().isPresent()) {
      return concern(Problem.NO_LEADER, vacancy(), show("Fix the error, then check"));
    }
    if (election.view().holder().isPresent() || hasPredecessor()) {
      return concern(
          Problem.NO_LEADER, vacancy(), show("Start or reconnect a replica, then check"));
    }
    return concern(
        Problem.NO_LEADER,
        vacancy(),
        run("Start the service, or for a command", "-- <command>"),
        command("If it is no longer used", "delete-election", ""));
  }

  private boolean hasPredecessor() {
    return !election.view().conditions().inherited().equals(Conditions.Inherited.NOTHING);
  }

  private Concern unreadable() {
    return concern(
        Problem.UNREADABLE,
        "The schedule %s cannot be read here, so no missing run is noticed."
            .formatted(shorten(election.unreadableSchedule().orElseThrow())),
        show("Update this host's JDK and Incumbent, then check"));
  }

  private String vacancy() {
    Optional<ElectionView.Holder> holder = election.view().holder();
    if (holder.isPresent()) {
      return holder.get().candidate() + " has stopped renewing its lease, and is dead or cut off.";
    }
    boolean isEmpty = election.standbys() == 0;
    return (isEmpty ? "No candidate is campaigning." : "No waiting candidate has taken over.")
        + (hasPredecessor() ? " A former leader may be dead or cut off." : "");
  }

  private Concern overdue(JobSummary job) {
    Concern concern;
    Optional<Concern> waiting = awaitingLease(Problem.OVERDUE);
    if (waiting.isPresent()) {
      concern = waiting.get();
    } else if (election.row().isEmpty()) {
      concern = concern(Problem.OVERDUE, "No run has succeeded in time.", runAgain());
    } else if (job.runningOn().isEmpty() && obstacle().isPresent()) {
      concern =
          concern(
              Problem.OVERDUE,
              "An error keeps the job from running.",
              jobs("Fix the error, then check", "history"));
    } else if (job.runningOn().isEmpty() && !awaitsRetry()) {
      concern =
          concern(
              Problem.OVERDUE,
              "No replica is running it.",
              jobs("Start a replica that has this job, then check", "history"),
              jobs("If the job is retired, delete it and its history", "remove"));
    } else {
      concern =
          concern(
              Problem.OVERDUE,
              "An unfinished run is holding up later ones.",
              jobs("Check that its replica is alive. To find that replica", "history"));
    }
    return job.dueSince().map(concern::dueSince).orElse(concern);
  }

  private static String failure(JobSummary job) {
    String earlier = "An earlier run failed, and none has succeeded since.";
    return job.lastResult()
        .map(run -> {
          String subject = "The latest run" + (run.host().isEmpty() ? "" : " on " + run.host());
          return switch (run.result()) {
            case "failed" -> subject + " failed" + error(run.error());
            case "unknown" -> subject + " has an unknown outcome" + error(run.error());
            case "timed-out" -> subject + " timed out.";
            case "cut-short" -> subject + " was cut short.";
            case "missed" -> "The latest scheduled run was missed.";
            default -> earlier;
          };
        })
        .orElse(earlier);
  }

  /** An election records how a run ended, but not what it printed. */
  private String withLog(String failure) {
    return election
        .job()
        .flatMap(JobSummary::lastResult)
        .filter(it -> election.row().isEmpty() && !it.host().isEmpty())
        .map(it ->
            failure.replaceFirst("\\.$", "") + ". Its output is in the log of " + it.host() + ".")
        .orElse(failure);
  }

  /** The end of a sentence about a failure. */
  private static String error(String text) {
    return text.isEmpty() ? "." : ": " + shorten(text);
  }

  /** Reorders a job's Java exception, whose wrapper can fill the room without stating the cause. */
  static String rootCauseFirst(String error) {
    return WRAPPED.matcher(error).replaceFirst("$2$4; in $1$3");
  }

  /** An application's error, without passwords. */
  static String shorten(String error) {
    String text = rootCauseFirst(Secrets.mask(error));
    return text.codePointCount(0, text.length()) <= MAX_ERROR_LENGTH
        ? text
        : text.substring(0, text.offsetByCodePoints(0, MAX_ERROR_LENGTH)) + "…";
  }

  private Concern flapping() {
    String often =
        "%s or more times in %s minutes"
            .formatted(ElectionHealth.FLAPPING_ENDS, ElectionHealth.FLAPPING_WINDOW.toMinutes());
    Optional<PeriodicRun> failed =
        election.recentFailures(now).stream()
            .findFirst()
            .flatMap(JobRecord::runOf)
            .filter(_ -> election.kind() == Kind.SERVICE)
            .filter(it -> it.result() == PeriodicRun.Result.FAILED);
    if (failed.isEmpty()) {
      return concern(
          Problem.FLAPPING,
          "The leadership has ended unexpectedly " + often + ".",
          recentError().isPresent()
              ? show("Fix the error. For the hosts and the times")
              : new Remedy(
                  "Check on each candidate's host whether the TTL is too short",
                  "incumbent doctor --ttl <ttl>"));
    }
    String host = failed.get().host().isEmpty() ? "" : " on " + failed.get().host();
    OptionalInt code = failed.get().exitCode();
    String error = ServiceErrors.of(election.recentFailures(now).getFirst()).orElse("an exception");
    return concern(
        Problem.FLAPPING,
        "The leader has failed %s, most recently with %s."
            .formatted(often, code.isPresent() ? "exit code " + code.getAsInt() : error),
        show("Read the service's log" + host + ". For all hosts and times"));
  }

  private Concern slow() {
    return concern(
        Problem.SLOW,
        "The attempt on %s has been running far longer than any recent success."
            .formatted(election.job().flatMap(JobSummary::runningOn).orElseThrow()),
        jobs("Compare it with earlier runs", "history"),
        jobs("If it is stuck, end it without a retry", "cancel"));
  }

  private Concern longHold(ElectionView.Holder holder) {
    String lock =
        LockNames.findKey(holder.metadata())
            .map(key -> "key '" + HealthOutput.printable(key) + "' (" + election.name() + ")")
            .orElse(election.name());
    return concern(
        Problem.LONG_HOLD,
        "%s has held %s for so long that other callers may time out."
            .formatted(holder.candidate(), lock),
        show("Take a thread dump of the holder. For its process"),
        command(
            "If it is stuck, free the lock. Its code keeps running",
            "revoke",
            "--token " + holder.token()));
  }

  private Concern paused() {
    return election.view().conditions().paused()
        ? concern(
            Problem.PAUSED,
            "An operator has paused this election. No new leader is elected.",
            command("Resume it", "resume", ""))
        : concern(
            Problem.PAUSED,
            "An operator has paused this job. No scheduled run starts.",
            jobs("Resume it", "resume"));
  }

  private Remedy runAgain() {
    if (election.row().isEmpty()) {
      if (election.job().flatMap(JobSummary::runningOn).isPresent()) {
        return show("A run is active. Wait for its result");
      }
      // --cron would keep running, and rejects --force.
      return election.records().schedule().flatMap(JobSchedule::cron).isPresent()
          ? run("Fix the cause. To run it now, with any --fence but without --cron", "-- <command>")
          : run(
              "Fix the cause. To run a command now, with its usual options",
              "--force <options> -- <command>");
    }
    JobInfo job = election.row().get();
    Optional<String> pending = JobArguments.pendingRun(job);
    if (pending.isPresent()) {
      return jobs("A run is " + pending.get() + ". Wait for its result", "history");
    }
    boolean mayHaveRun = job.lastRun().filter(it -> it.state() == RunState.UNKNOWN).isPresent();
    String advice = mayHaveRun ? RUN_UNKNOWN : RUN_INSTANT;
    return JobArguments.failedInstant(job)
        .map(it -> jobs(advice, "run", "--for", it.toString()))
        .orElseGet(
            () -> jobs("Find the failed instant, to pass it to 'jobs run --for'", "history"));
  }

  /**
   * What to do about an unsuccessful run in the job's history.
   *
   * @param repeats the active and successful runs for the instants of failures. They are read
   *     separately from the job's row, which may have a newer one
   */
  Remedy remedy(RunRecord run, List<RunRecord> repeats) {
    JobInfo job = election.row().orElseThrow();
    List<RunRecord> runs =
        Stream.concat(job.lastRun().stream(), repeats.stream())
            .filter(it -> it.job().equals(run.job()))
            .toList();
    Optional<RunRecord> other = JobArguments.findDuplicate(runs, run.scheduledFor());
    String advice = "See this run and the later ones";
    if (RunQueries.lastInstant(run).isAfter(run.scheduledFor())) {
      advice = describeRepeats(run, runs).orElse(advice);
    } else if (other.filter(it -> it.state() == RunState.SUCCEEDED).isPresent()) {
      advice = "This instant succeeded in run " + other.get().number();
    } else if (other.isPresent() || job.runRequested()) {
      advice = "A run of this job is " + (other.isPresent() ? "active" : "requested");
    } else if (run.state() == RunState.UNKNOWN) {
      return jobs(RUN_UNKNOWN, "run", "--for", run.scheduledFor().toString());
    } else if (run.state() == RunState.FAILED && !run.isManual() && !run.isCancelled()) {
      return jobs(RUN_INSTANT, "run", "--for", run.scheduledFor().toString());
    }
    return jobs(advice, "history", "--since", Long.toString(run.number()));
  }

  /** How much of a missed series has been made up for. The series does not store its length. */
  private Optional<String> describeRepeats(RunRecord series, List<RunRecord> runs) {
    Instant last = RunQueries.lastInstant(series);
    Optional<CronSchedule> cron = election.row().flatMap(JobInfo::schedule);
    Set<Instant> succeeded =
        runs.stream()
            .filter(it -> it.state() == RunState.SUCCEEDED)
            .map(it -> it.scheduledFor().truncatedTo(ChronoUnit.SECONDS))
            .filter(it -> !it.isBefore(series.scheduledFor()) && !it.isAfter(last))
            .collect(Collectors.toSet());
    Optional<Instant> next = Optional.of(series.scheduledFor());
    while (next.filter(succeeded::contains).isPresent()) {
      Instant done = next.get();
      if (done.equals(last)) {
        return Optional.of("All " + succeeded.size() + " of these instants have succeeded since");
      }
      next = cron.flatMap(it -> it.next(done));
    }
    return Optional.of(succeeded.size())
        .filter(it -> it > 0)
        .map("Only %s of these instants succeeded later. The others are still missed"::formatted);
  }

  /** The command {@code incumbent jobs VERB NAME}, with the options that find the table. */
  Remedy jobs(String advice, String verb, String... arguments) {
    JobSource table = source.orElseThrow();
    String options =
        Stream.concat(
                Stream.concat(Stream.of(arguments), table.arguments().stream())
                    .map(ShellWords::quote),
                table.needsUrl() ? Stream.of("--url <jdbc-url>") : Stream.empty())
            .collect(Collectors.joining(" "));
    return Remedy.of(advice, "jobs " + verb, election.row().orElseThrow().name(), options);
  }

  /** {@code run} would take a name that starts with a dash for an option. */
  private Remedy run(String advice, String rest) {
    return election.name().startsWith("-")
        ? command("Start the application, and watch it campaign", "observe", "")
        : command(advice, "run", rest);
  }

  private Remedy show(String advice) {
    return command(advice, "show", "");
  }

  private Remedy command(String advice, String verb, String options) {
    return Remedy.of(advice, verb, election.name(), options);
  }

  private Concern concern(Problem problem, String detail, Remedy... remedies) {
    List<Remedy> distinct = Stream.of(remedies).distinct().toList();
    return new Concern(Concern.Kind.valueOf(problem.name()), election.name(), detail, distinct);
  }
}
