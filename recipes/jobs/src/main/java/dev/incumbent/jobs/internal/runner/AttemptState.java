package dev.incumbent.jobs.internal.runner;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.election.internal.WatchedLeadership;
import dev.incumbent.election.internal.lineage.LeadershipFrame;
import dev.incumbent.election.internal.lineage.LeadershipScope;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.internal.schedule.Runs;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;

/**
 * What the job's code, through its {@code JobRun}, and the runner know about one attempt.
 *
 * <p>Threads: safe for use by any thread.
 */
public final class AttemptState {
  /** What a {@code JobRun} is for. A scheduled one has neither key nor payload. */
  public record Subject(RunRecord record, String idempotencyKey, String key, String payload) {
    @Override
    public String toString() {
      return "attempt " + record.attempts() + " of " + idempotencyKey;
    }
  }

  /** Records the success in the job's transaction. */
  public interface Completion {
    /** Returns false if the attempt may no longer complete. */
    boolean write(Connection connection, RunRecord succeeded) throws SQLException;
  }

  private final List<Subject> subjects;
  private final RunRecord record;
  private final WatchedLeadership leadership;
  private final Completion writer;
  private final BooleanSupplier shuttingDown;
  private final long startNanos = System.nanoTime();
  private volatile boolean cancelled;
  private volatile boolean hasThrownStop;
  private volatile Optional<RunRecord> completion = Optional.empty();
  private volatile Optional<RunRecord> committed = Optional.empty();

  /**
   * @param subjects one, except in a batch
   */
  public AttemptState(
      List<Subject> subjects,
      Leadership leadership,
      Completion writer,
      BooleanSupplier shuttingDown) {
    this.subjects = subjects;
    this.record = subjects.getFirst().record();
    this.leadership = new WatchedLeadership(leadership);
    this.writer = writer;
    this.shuttingDown = shuttingDown;
  }

  public List<Subject> subjects() {
    return subjects;
  }

  public Leadership leadership() {
    return leadership;
  }

  public void throwIfStopping() throws InterruptedException {
    if (isStopping()) {
      hasThrownStop = true;
      throw new InterruptedException("Job '" + record.job() + "' was asked to stop.");
    }
  }

  public boolean hasSeenStop() {
    return hasThrownStop || leadership.hasSeenStop();
  }

  boolean hasReadStop() {
    return hasThrownStop || leadership.hasReadStop();
  }

  boolean hasThrownStop() {
    return hasThrownStop;
  }

  /** The stop signal, for reads that are not the job's. */
  StopSignal peekSignal() {
    return WatchedLeadership.unwatched(leadership).stopSignal();
  }

  public void complete(Connection connection) throws SQLException {
    if (connection.getAutoCommit()) {
      throw new IllegalStateException(
          "Job '"
              + record.job()
              + "' cannot complete in autocommit mode. Start a transaction first.");
    }
    if (cancelled || !writeCompletion(connection)) {
      throw new LeadershipLostException(
          Failure.of(
              FailureCode.LEADERSHIP_LOST,
              "Attempt %s of %s was cancelled or has ended. Roll its transaction back."
                  .formatted(record.attempts(), subjects.getFirst().idempotencyKey())));
    }
  }

  /** The fence checks this write on any thread, even if the job has opted out. */
  private boolean writeCompletion(Connection connection) throws SQLException {
    RunRecord succeeded = Runs.succeeded(record, now());
    completion = Optional.of(succeeded);
    LeadershipFrame caller = LeadershipFrame.innermost();
    boolean isOwn =
        LeadershipFrame.findBeyondLocks()
            .filter(it -> it.grant().equals(leadership.grant()))
            .isPresent();
    Callable<Boolean> write =
        () ->
            LeadershipScope.keepingLock(
                isOwn ? caller : null, () -> writer.write(connection, succeeded));
    try {
      return CurrentLeadership.call(leadership, () -> FencedDataSource.withFence(write));
    } catch (SQLException | RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  public boolean hasWrittenCompletion() {
    return completion.isPresent();
  }

  /** Only after a commit that directly followed {@link #complete}, and that was confirmed. */
  public void noteCommitted() {
    committed = completion;
  }

  /** The run's row, if it is known to be complete without reading it. */
  public Optional<RunRecord> findCommitted() {
    return committed;
  }

  public RunRecord record() {
    return record;
  }

  /** The database's time, continued by this process's monotonic clock. */
  Instant now() {
    return record.startedAt().plusMillis((System.nanoTime() - startNanos) / 1_000_000);
  }

  public boolean isStopping() {
    return cancelled || shuttingDown.getAsBoolean() || peekSignal().isSet();
  }

  void cancel() {
    cancelled = true;
  }

  @Override
  public String toString() {
    return subjects.getFirst().toString();
  }
}
