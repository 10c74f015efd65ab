package dev.incumbent.jobs;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Observation;
import dev.incumbent.election.StopSignal;
import dev.incumbent.election.internal.WatchedLeadership;
import dev.incumbent.election.internal.lineage.LeadershipFrame;
import dev.incumbent.election.internal.lineage.LeadershipScope;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fencing.internal.SecondConnections;
import dev.incumbent.jobs.internal.table.JobTableAccess;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import org.jetbrains.annotations.ApiStatus;

/**
 * One attempt of a job, as the job's code sees it.
 *
 * <p>Threads: safe for use by any thread.
 */
public final class JobRun {
  private final RunRecord record;
  private final WatchedLeadership leadership;
  private final boolean hasOwnKey;
  private final JobTableAccess access;
  private final BooleanSupplier shuttingDown;
  private final long startNanos = System.nanoTime();
  private volatile boolean cancelled;
  private volatile boolean hasThrownStop;
  private volatile boolean hasCommittedElsewhere;
  private volatile Optional<RunRecord> completion = Optional.empty();
  private volatile Optional<RunRecord> committed = Optional.empty();

  JobRun(
      RunRecord record,
      boolean hasOwnKey,
      Leadership leadership,
      JobTableAccess access,
      BooleanSupplier shuttingDown) {
    this.record = record;
    this.hasOwnKey = hasOwnKey;
    this.leadership = new WatchedLeadership(leadership);
    this.access = access;
    this.shuttingDown = shuttingDown;
  }

  /** The job's name. */
  public String job() {
    return record.job();
  }

  /** The instant that this run is for. It is the same in every attempt, however late. */
  public Instant scheduledFor() {
    return record.scheduledFor();
  }

  /** Counts from 1, including attempts that were interrupted. */
  public int attempt() {
    return record.attempts();
  }

  /** Whether the run was requested with {@link Jobs#runNow} instead of scheduled. */
  public boolean isManual() {
    return record.isManual();
  }

  /**
   * A key for outside systems that is the same in every attempt and every run for this instant, so
   * also when you make up for a failed one. {@link Jobs#runNow(String)} gets a key of its own.
   */
  public String idempotencyKey() {
    String key = job() + "@" + scheduledFor();
    return hasOwnKey ? key + "#" + record.number() : key;
  }

  /** The leadership of this attempt, which has its fencing token. */
  public Leadership leadership() {
    return leadership;
  }

  /**
   * Ends the attempt early if the replica is shutting down, the run was cancelled, the timeout has
   * passed or the leadership is ending. Call it between the steps of a long job.
   *
   * @throws InterruptedException in these cases; let it propagate
   */
  public void throwIfStopping() throws InterruptedException {
    if (isStopping()) {
      hasThrownStop = true;
      throw new InterruptedException("Job '" + job() + "' was asked to stop.");
    }
  }

  /**
   * Whether the job's code has read a set stop signal, or {@link #throwIfStopping} has thrown. A
   * framework then rolls back instead of calling {@link #complete} (J-3).
   */
  @ApiStatus.Internal
  public boolean hasSeenStop() {
    return hasThrownStop || leadership.hasSeenStop();
  }

  /** For a framework, around the job's code in its transaction. See {@link SecondConnections}. */
  @ApiStatus.Internal
  public Observation watchSecondConnections(BooleanSupplier isInOwnTransaction) {
    return SecondConnections.watch(
        leadership.grant(), isInOwnTransaction, () -> hasCommittedElsewhere = true);
  }

  boolean hasCommittedElsewhere() {
    return hasCommittedElsewhere;
  }

  /** The stop signal, for reads that are not the job's. */
  StopSignal peekSignal() {
    return WatchedLeadership.unwatched(leadership).stopSignal();
  }

  /**
   * Writes the completion record in the transaction of {@code connection}. Only a job that was
   * scheduled with {@link Jobs#scheduleWithOwnTransaction} calls this.
   *
   * @param connection from the jobs' fenced data source, and not in autocommit mode
   * @throws dev.incumbent.error.IncumbentException if this attempt may no longer complete. Roll the
   *     transaction back
   */
  public void complete(Connection connection) throws SQLException {
    if (connection.getAutoCommit()) {
      throw new IllegalStateException(
          "Job '" + job() + "' cannot complete in autocommit mode. Start a transaction first.");
    }
    if (cancelled || !writeCompletion(connection)) {
      throw new LeadershipLostException(
          Failure.of(
              FailureCode.LEADERSHIP_LOST,
              "Attempt %s of %s was cancelled or has ended. Roll its transaction back."
                  .formatted(attempt(), idempotencyKey())));
    }
  }

  /** The fence checks this write on any thread, even if the job has opted out. */
  private boolean writeCompletion(Connection connection) throws SQLException {
    RunRecord succeeded = record.succeeded(now());
    completion = Optional.of(succeeded);
    LeadershipFrame caller = LeadershipFrame.innermost();
    boolean isOwn =
        LeadershipFrame.findBeyondLocks()
            .filter(it -> it.grant().equals(leadership.grant()))
            .isPresent();
    Callable<Boolean> write =
        () ->
            LeadershipScope.keepingLock(
                isOwn ? caller : null,
                () -> access.table(connection).complete(connection, record, succeeded));
    try {
      return CurrentLeadership.call(leadership, () -> FencedDataSource.withFence(write));
    } catch (SQLException | RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  /** Only after a commit that directly followed {@link #complete}, and that was confirmed. */
  void noteCommitted() {
    committed = completion;
  }

  /** The run's row, if it is known to be complete without reading it. */
  Optional<RunRecord> findCommitted() {
    return committed;
  }

  RunRecord record() {
    return record;
  }

  /** The database's time, continued by this process's monotonic clock. */
  Instant now() {
    return record.startedAt().plusMillis((System.nanoTime() - startNanos) / 1_000_000);
  }

  boolean isStopping() {
    return cancelled || shuttingDown.getAsBoolean() || peekSignal().isSet();
  }

  void cancel() {
    cancelled = true;
  }

  @Override
  public String toString() {
    return "attempt " + attempt() + " of " + idempotencyKey();
  }
}
