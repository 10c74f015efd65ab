package dev.incumbent.cli.run;

import static dev.incumbent.periodic.JobStatus.text;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.run.RunConfig.Repetition;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.monitor.health.CronTimes;
import dev.incumbent.output.Output;
import dev.incumbent.periodic.JobRecord;
import dev.incumbent.periodic.JobSchedule;
import dev.incumbent.periodic.JobStatus;
import dev.incumbent.periodic.PeriodicRun;
import java.time.Instant;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Reads and records an election's completed runs, to decide whether another run is due.
 *
 * <p>While a leadership is valid, no other candidate can record a run, so what the leader reads
 * stays true. The period is not guaranteed between hosts whose wall clocks differ by a tenth of it.
 *
 * <p>Thread-safe. Methods that take a leadership may block for as long as it is valid.
 */
final class CompletedRuns {
  private static final long RETRY_MILLIS = 200;
  private static final long MAX_SKEW_MILLIS = 60_000;

  /** No election keeps a longer history. */
  private static final int OWN_KEPT = 1_000;

  private final Elections elections;
  private final ElectionName election;
  private final NavigableSet<FencingToken> own = new ConcurrentSkipListSet<>();
  private final long startNanos;
  private final Optional<CronCursor> cron;
  private volatile Repetition repetition;
  private volatile long tokenAtStart;

  CompletedRuns(
      Elections elections,
      ElectionName election,
      Repetition repetition,
      long startNanos,
      Optional<CronCursor> cron) {
    this.cron = cron;
    this.startNanos = startNanos;
    this.elections = elections;
    this.election = election;
    this.repetition = repetition;
  }

  /** Replaces the settings, before the wait starts. */
  void follow(Repetition changed) {
    repetition = changed;
  }

  /** Reads the election. Empty if it has never had a candidate. */
  CompletableFuture<Optional<ElectionView>> readElection() {
    return elections
        .find(election, Freshness.LINEARIZABLE)
        .thenApply(read -> read.value().map(Elections.Listed::view));
  }

  /**
   * Starts the wait. With {@code --once}, a run that completes after this call is not repeated.
   *
   * @throws CommandFailedException if the last run is recorded more than a period ahead of this
   *     host's clock
   */
  void begin(Optional<ElectionView> view) {
    if (cron.isPresent()) {
      cron.get().join(view);
      return;
    }
    Optional<ElectionView.Run> last = view.flatMap(ElectionView::lastRun);
    tokenAtStart = last.map(run -> run.token().value()).orElse(0L);
    Optional<Instant> ahead =
        last.map(run -> Instant.ofEpochMilli(run.beganAtMillis()))
            .filter(began ->
                repetition
                    .schedule()
                    .map(it -> Instant.now().plus(it.period()))
                    .filter(began::isAfter)
                    .isPresent());
    if (ahead.isPresent() && !repetition.force()) {
      throw CommandFailedException.of(
          FailureCode.COMPARE_FAILED,
          "the last run of '"
              + election
              + "' is recorded at "
              + text(ahead.get())
              + ", more than a period ahead of this host's clock. Correct whichever clock "
              + "is wrong. If the recorded time is wrong, remove it with 'incumbent "
              + "delete-election'");
    }
  }

  /** Marks a leadership as this process's own, so the outcome of its run is known. */
  void leads(Leadership leadership) {
    // Without a schedule, no run is ever reported as unknown.
    if (repetition.schedule().isPresent() && own.add(leadership.token()) && own.size() > OWN_KEPT) {
      own.pollFirst();
    }
    cron.ifPresent(CronCursor::lead);
  }

  /** The cron instant that a run is for; empty without {@code --cron}. */
  Optional<Instant> scheduledFor() {
    return cron.flatMap(CronCursor::instant);
  }

  /** Describes earlier cron instants that had no successful run. */
  Optional<String> findMissed(Optional<ElectionView> view) {
    return cron.flatMap(it -> it.findMissed(view));
  }

  /**
   * Reads the election as its leader.
   *
   * @throws LeadershipLostException if the leadership was told to stop before the read succeeded
   */
  Optional<ElectionView> readElection(Leadership leadership) throws InterruptedException {
    while (leadership.stopSignal().cause().isEmpty()) {
      try {
        return readElection().get();
      } catch (ExecutionException _) {
        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
      }
    }
    throw new LeadershipLostException(
        Failure.of(
            FailureCode.LEADERSHIP_LOST,
            "the leadership was stopped before the last run could be read"));
  }

  /**
   * Why there is nothing to run.
   *
   * @param why empty if it is not worth a message
   * @param completed whether a run was completed, which is the normal end of a wait
   * @param exitCode 0, unless the period's attempts are used up
   */
  record Settled(String why, boolean completed, int exitCode) {
    Settled(String why, boolean completed) {
      this(why, completed, ExitCode.DONE);
    }
  }

  /** Why there is nothing to run; empty if a run is due. */
  Optional<Settled> findSettled(Optional<ElectionView> view) {
    if (repetition.force()) {
      return Optional.empty();
    }
    Optional<ElectionView.Run> last = view.flatMap(ElectionView::lastRun);
    if (repetition.once() && last.filter(r -> r.token().value() > tokenAtStart).isPresent()) {
      String why = "another candidate completed '" + election + "' in the meantime: nothing to run";
      return Optional.of(new Settled(why, true));
    }
    if (cron.isPresent()) {
      Optional<Settled> settled = cron.get().findSettled(view);
      if (settled.isPresent() || scheduledFor().isEmpty()) {
        return settled;
      }
    } else if (last.filter(run -> isRecent(run.beganAtMillis())).isPresent()) {
      return last.map(run -> "'" + election + "' ran " + at(run.beganAtMillis(), run.token()))
          .map(why -> new Settled(why, true));
    }
    return view.filter(_ -> repetition.skipsUnknown())
        .flatMap(this::findUnknown)
        .map(why -> new Settled(why + ": skipped because of --on-unknown skip", false))
        .or(() -> view.flatMap(this::findExhausted));
  }

  private Optional<Settled> findExhausted(ElectionView view) {
    if (repetition.maxAttempts().isEmpty()) {
      return cron.flatMap(CronCursor::findFailedBeforeStart);
    }
    JobStatus status = scheduled(CronTimes.statusOf(view));
    return status
        .failuresAt(askedAt())
        .filter(failed -> failed.count() >= repetition.maxAttempts().orElseThrow())
        .map(failed ->
            ("'%s' was not run: %s of %s attempts have failed in this period (the "
                    + "last one %s). The next period starts at %s%s")
                .formatted(
                    election,
                    failed.count(),
                    repetition.maxAttempts().orElseThrow(),
                    status.lastFailure().map(PeriodicRun::outcome).orElse("is unknown"),
                    text(repetition.schedule().orElseThrow().nextStart(failed.first())),
                    cron.isPresent() ? "" : "; use --force to run it now"))
        .map(why -> new Settled(why, false, ExitCode.NO));
  }

  /** The status with this caller's schedule, if it has one. */
  private JobStatus scheduled(JobStatus status) {
    return repetition.schedule().map(it -> status.scheduled(it, askedAt())).orElse(status);
  }

  /**
   * Adds the job's status to the end of a leadership.
   *
   * @param view the election when the leadership started, if it could be read
   * @param run the leadership's run, if it had one
   * @param isLock see {@link RunConfig#isLock}
   */
  void annotate(
      Leadership leadership,
      Optional<ElectionView> view,
      Optional<PeriodicRun> run,
      boolean isLock) {
    JobStatus before = view.map(CronTimes::statusOf).orElse(JobStatus.NONE);
    JobStatus status =
        run.map(it -> scheduled(before).after(it, askedAt())).orElse(scheduled(before));
    if (!status.equals(JobStatus.NONE) || isLock) {
      String record = JobRecord.detail(status, before);
      leadership.annotateEnd(isLock ? JobRecord.asLock(record) : record);
      cron.ifPresent(CronCursor::markStored);
    }
  }

  /** Describes a run that started in this period and whose outcome was never recorded. */
  Optional<String> findUnknown(ElectionView view) {
    long completed = view.lastRun().map(run -> run.token().value()).orElse(0L);
    return view.history().stream()
        .filter(past -> past.token().value() > completed && !own.contains(past.token()))
        .filter(past -> isRecent(past.grantedAtMillis() + skewMillis()) && isCutShort(past))
        .findFirst()
        .map(past ->
            "a run of '"
                + election
                + "' was cut short ("
                + Output.word(past.reason())
                + "); it started "
                + at(past.grantedAtMillis(), past.token()));
  }

  /** A cron run is granted just after its instant, which a slower clock shows as just before. */
  private long skewMillis() {
    return cron.map(it -> Math.min(it.schedule().period().toMillis() / 10, MAX_SKEW_MILLIS))
        .orElse(0L);
  }

  /**
   * The start time to record for this process's run. It is when the scheduler started the process,
   * so that a late takeover does not shorten the next period. It is always later than the previous
   * run's start time, even if the clocks disagree.
   */
  Instant beginning(Optional<ElectionView> view) {
    cron.ifPresent(CronCursor::markHandled);
    Instant asked = askedAt();
    return view.flatMap(ElectionView::lastRun)
        .map(run -> Instant.ofEpochMilli(run.beganAtMillis() + 1))
        .filter(asked::isBefore)
        .orElse(asked);
  }

  /**
   * When this process started, on the current wall clock, which may have been set since. Loading
   * and connecting take seconds on a busy host, which must not shorten the next period. With {@code
   * --cron}, it is the scheduled instant.
   */
  private Instant askedAt() {
    return scheduledFor().orElseGet(() -> Instant.now().minusNanos(System.nanoTime() - startNanos));
  }

  /**
   * Records a completed run. Returns false if the lease ran out first.
   *
   * @throws IncumbentException if the coordinator rejects the record
   */
  boolean record(Leadership leadership, Instant began) throws InterruptedException {
    while (!leadership.remaining().isZero()) {
      try {
        elections.recordRun(leadership, began).get();
        return true;
      } catch (ExecutionException e) {
        if (e.getCause() instanceof IncumbentException refused
            && refused.code() == FailureCode.REJECTED) {
          throw refused;
        }
        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
      }
    }
    return false;
  }

  private boolean isRecent(long beganAtMillis) {
    return repetition
        .schedule()
        .filter(it -> it.isSamePeriod(Instant.ofEpochMilli(beganAtMillis), askedAt()))
        .isPresent();
  }

  private String at(long beganAtMillis, FencingToken token) {
    JobSchedule schedule = repetition.schedule().orElseThrow();
    Instant began = Instant.ofEpochMilli(beganAtMillis);
    return "at "
        + text(began)
        + " with token "
        + token
        + "; the next run is due at "
        + text(
            schedule.anchor().isPresent() || cron.isPresent()
                ? schedule.nextStart(began)
                : schedule.dueAt(began));
  }

  /** A hand-over or a failed health check passes the run on, so it is never skipped. */
  private static boolean isCutShort(ElectionView.Past past) {
    boolean stopped =
        JobRecord.runOf(past)
            .filter(run -> run.result() == PeriodicRun.Result.CUT_SHORT)
            .isPresent();
    return JobStatus.isCutShort(past.reason())
        || (stopped && (past.reason() == EndReason.CLOSED || past.reason() == EndReason.RESIGNED));
  }
}
