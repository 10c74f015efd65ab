package dev.incumbent.fence.jdbc.internal.datasource;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.jdbc.internal.check.FencedTransaction;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.TaskLock;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Wrapper;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/**
 * The check of one commit against the work that started its task (S-3). It comes last in the
 * transaction, so that a slow task holds no fence row for which the next holder of a lock would end
 * its session. No checked leadership is released before {@link #close}, for the same reason.
 *
 * <p>Threads: one thread checks; any may close.
 */
final class TaskCheck implements AutoCloseable {
  private final ElectionRows rows;
  private final BooleanSupplier isOver;
  private final List<Leadership> begun = new CopyOnWriteArrayList<>();
  private final List<Leadership> passed = new CopyOnWriteArrayList<>();
  private boolean isFenced;

  /**
   * @param isOver whether the transaction has ended, for a caller that may never learn of it
   */
  TaskCheck(ElectionRows rows, BooleanSupplier isOver) {
    this.rows = rows;
    this.isOver = isOver;
  }

  /**
   * Requires a valid lease of each leadership, and its token wherever the database has its claim.
   * The caller rolls back after a failure.
   *
   * @param mayWriteLater whether statements can follow in this transaction
   */
  void check(Connection connection, List<Leadership> leaderships, boolean mayWriteLater)
      throws SQLException {
    for (Leadership work : leaderships) {
      isFenced |= Lineage.isExempt(work);
      if (needsNoCheck(work) || !Lineage.tasks(work).beginCommit(this, isOver)) {
        continue;
      }
      begun.add(work);
      Lineage.requireValid(work);
      try {
        isFenced |= rows.canCheck(connection, work) && hold(connection, work, mayWriteLater);
      } catch (IncumbentException e) {
        throw Lineage.rejected(work, e);
      } catch (SQLException e) {
        // Under a snapshot, a successor's claim shows as a conflict.
        Lineage.requireValid(work);
        throw e;
      }
      passed.add(work);
    }
  }

  /**
   * Returns whether one round trip has checked this work and committed. If not, nothing changed.
   */
  boolean tryCommit(Connection connection, Leadership work, Wrapper caller) throws SQLException {
    if (needsNoCheck(work)
        || Lineage.isGuess(work)
        || !Lineage.tasks(work).beginCommit(this, isOver)) {
      return false;
    }
    begun.add(work);
    return work.remaining().toMillis() > 0
        && rows.canCheck(connection, work)
        && rows.forTask(connection, work).tryCommitForTask(connection, caller);
  }

  private boolean hold(Connection connection, Leadership work, boolean mayWriteLater)
      throws SQLException {
    FencedTransaction row = rows.forTask(connection, work);
    // An unrelated request's snapshot can predate the claim, and the lock would then abort it.
    return (!Lineage.isGuess(work) || row.holdForTask(connection, TaskLock.NEVER))
        && row.holdForTask(connection, mayWriteLater ? TaskLock.ALWAYS : TaskLock.IF_WRITTEN);
  }

  boolean needsNoCheck(Leadership work) {
    return passed.contains(work) || Lineage.isExempt(work) || Lineage.tasks(work).isDetached();
  }

  /** Whether a fence row has admitted the commit or the one that it follows, not only a lease. */
  boolean isFenced() {
    return isFenced;
  }

  @Override
  public void close() {
    begun.forEach(it -> Lineage.tasks(it).endCommit(this));
  }
}
