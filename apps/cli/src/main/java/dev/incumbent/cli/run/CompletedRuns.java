package dev.incumbent.cli.run;

import static dev.incumbent.client.job.JobStatus.text;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.output.Output;
import dev.incumbent.cli.run.RunConfig.Repetition;
import dev.incumbent.client.job.JobRecord;
import dev.incumbent.client.job.JobRun;
import dev.incumbent.client.job.JobSchedule;
import dev.incumbent.client.job.JobStatus;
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
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * What the election keeps of completed runs, and so whether another one is due.
 *
 * <p>Guarantees: while a leadership is valid nobody else records a run, so that what its holder is
 * told stays true. NOT guaranteed: a period among hosts whose wall clocks differ by a tenth of it.
 *
 * <p>Threads: safe for use by any thread; what takes a leadership blocks while that is valid.
 */
final class CompletedRuns {
  private static final long RETRY_MILLIS = 200;

  private final Elections elections;
  private final ElectionName election;
  private final Repetition repetition;
  private final Set<FencingToken> own = ConcurrentHashMap.newKeySet();
  private final long startNanos;
  private volatile long tokenAtStart;

  CompletedRuns(
      Elections elections, ElectionName election, Repetition repetition, long startNanos) {
    this.startNanos = startNanos;
    this.elections = elections;
    this.election = election;
    this.repetition = repetition;
  }

  /** The election as it is; empty if nobody ever stood in it. */
  CompletableFuture<Optional<ElectionView>> look() {
    return elections
        .find(election, Freshness.LINEARIZABLE)
        .thenApply(read -> read.value().map(Elections.Listed::view));
  }

  /**
   * Begins to wait: what is completed from here on {@code --once} need not run.
   *
   * @throws CommandFailedException if the last run is recorded so far ahead of this host's clock
   *     that none would be due for long
   */
  void begin(Optional<ElectionView> view) {
    Optional<ElectionView.Run> last = view.flatMap(ElectionView::lastRun);
    tokenAtStart = last.map(run -> run.token().value()).orElse(0L);
    Optional<Instant> ahead =
        last.map(run -> Instant.ofEpochMilli(run.beganAtMillis()))
            .filter(
                began ->
                    repetition
                        .schedule()
                        .map(it -> Instant.now().plus(it.period()))
                        .filter(began::isAfter)
                        .isPresent());
    if (ahead.isPresent() && !repetition.force()) {
      throw new CommandFailedException(
          ExitCode.NO,
          Failure.of(
              FailureCode.COMPARE_FAILED,
              "the last run of '"
                  + election
                  + "' is recorded at "
                  + text(ahead.get())
                  + ", over a period ahead of this host's clock: set the clock that is wrong, and"
                  + " if it was that of the run, let 'incumbent delete-election' forget it"));
    }
  }

  /** That leadership is this process's own, which knows how its runs went. */
  void leads(Leadership leadership) {
    own.add(leadership.token());
  }

  /**
   * The election as its leader sees it.
   *
   * @throws LeadershipLostException if it was not to be had before the leadership had to stop
   */
  Optional<ElectionView> look(Leadership leadership) throws InterruptedException {
    while (leadership.stopSignal().cause().isEmpty()) {
      try {
        return look().get();
      } catch (ExecutionException e) {
        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
      }
    }
    throw new LeadershipLostException(
        Failure.of(FailureCode.LEADERSHIP_LOST, "told to stop before it was known what ran last"));
  }

  /**
   * Why there is nothing to run.
   *
   * @param completed whether a run was completed, as who waits for one expects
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
      String why = "another has completed '" + election + "' meanwhile: nothing to run";
      return Optional.of(new Settled(why, true));
    }
    if (last.filter(run -> isRecent(run.beganAtMillis())).isPresent()) {
      return last.map(run -> "'" + election + "' ran " + at(run.beganAtMillis(), run.token()))
          .map(why -> new Settled(why, true));
    }
    return view.filter(it -> repetition.skipsUnknown())
        .flatMap(this::findUnknown)
        .map(why -> new Settled(why + ": skipped because of --on-unknown skip", false))
        .or(() -> view.flatMap(this::findExhausted));
  }

  private Optional<Settled> findExhausted(ElectionView view) {
    JobStatus status = scheduled(JobStatus.of(view));
    return status
        .failuresAt(askedAt())
        .filter(failed -> failed.count() >= repetition.maxAttempts().orElse(Integer.MAX_VALUE))
        .map(
            failed ->
                "'%s' is not run: %d of %d attempts have failed in this period (the last one %s). The next period starts at %s; --force runs it now"
                    .formatted(
                        election,
                        failed.count(),
                        repetition.maxAttempts().orElseThrow(),
                        status.lastFailure().map(JobRun::outcome).orElse("is unknown"),
                        text(repetition.schedule().orElseThrow().nextStart(failed.first()))))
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
   */
  void annotate(Leadership leadership, Optional<ElectionView> view, Optional<JobRun> run) {
    JobStatus before = view.map(JobStatus::of).orElse(JobStatus.NONE);
    JobStatus status =
        run.map(it -> scheduled(before).after(it, askedAt())).orElse(scheduled(before));
    if (!status.equals(JobStatus.NONE)) {
      leadership.annotateEnd(JobRecord.detail(status, before));
    }
  }

  /** A run that began within the period, and of which nobody said how it went. */
  Optional<String> findUnknown(ElectionView view) {
    long completed = view.lastRun().map(run -> run.token().value()).orElse(0L);
    return view.history().stream()
        .filter(past -> past.token().value() > completed && !own.contains(past.token()))
        .filter(past -> isRecent(past.grantedAtMillis()) && isCutShort(past))
        .findFirst()
        .map(
            past ->
                "a run of '"
                    + election
                    + "' was cut short ("
                    + Output.word(past.reason())
                    + "), which began "
                    + at(past.grantedAtMillis(), past.token()));
  }

  /**
   * When a run of this process is recorded to begin: when its scheduler started it, so that a late
   * takeover takes nothing from the next period; after the one before, whatever the clocks.
   */
  Instant beginning(Optional<ElectionView> view) {
    Instant asked = askedAt();
    return view.flatMap(ElectionView::lastRun)
        .map(run -> Instant.ofEpochMilli(run.beganAtMillis() + 1))
        .filter(asked::isBefore)
        .orElse(asked);
  }

  /**
   * When this process started, by the wall clock as it is now: it may have been set since. Loading
   * and connecting take seconds on a busy host, which must not shorten the next period.
   */
  private Instant askedAt() {
    return Instant.now().minusNanos(System.nanoTime() - startNanos);
  }

  /**
   * Records a completed run; whether that was possible in time.
   *
   * @throws IncumbentException if the coordinator does not keep it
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
        + ", the next is due at "
        + text(schedule.anchor().isPresent() ? schedule.nextStart(began) : schedule.dueAt(began));
  }

  /** A hand-over or a failed health check passes the run on, so it is never skipped. */
  private static boolean isCutShort(ElectionView.Past past) {
    boolean stopped =
        JobRecord.runOf(past).filter(run -> run.result() == JobRun.Result.CUT_SHORT).isPresent();
    return JobStatus.isCutShort(past.reason())
        || (stopped && (past.reason() == EndReason.CLOSED || past.reason() == EndReason.RESIGNED));
  }
}
