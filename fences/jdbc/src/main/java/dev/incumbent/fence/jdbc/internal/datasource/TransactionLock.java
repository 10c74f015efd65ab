package dev.incumbent.fence.jdbc.internal.datasource;

import dev.incumbent.fence.jdbc.FencedWriter;
import dev.incumbent.fence.jdbc.internal.check.FencedTransaction;
import dev.incumbent.fence.jdbc.internal.connections.WatchedConnection;
import dev.incumbent.fence.jdbc.internal.datasource.ElectionRows.ElectionRow;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.LockedFence;
import dev.incumbent.fence.jdbc.internal.dialects.SqlCommands;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Wrapper;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/**
 * A transaction's lock on its fence rows. Locking a row checks its token and the lease. A read-only
 * transaction only reads the rows, but counts as holding the lock. Failures are only thrown here;
 * {@link ConnectionTransaction} rolls back. Not thread-safe.
 *
 * <p>The lock's <em>marker</em> is the transaction's id or a savepoint. In a transaction that began
 * fenced, it precedes all of the application's savepoints, so none of them can remove it. An
 * adopted transaction locks again after the end of an older savepoint, whose existence proves that
 * it is the same transaction.
 *
 * <p>Testing a savepoint marker destroys the application's newer savepoints. After a failed
 * statement, the fence therefore asks only whether a transaction is still open.
 */
final class TransactionLock {
  final TransactionPrelude prelude;
  private final WatchedConnection watched;
  private final Connection target;
  private final ElectionRows rows;
  private final AuditedStatements audit;

  /** The rows that are locked or about to be: one per leadership, outermost first. */
  private final List<ElectionRow> taken = new ArrayList<>();

  /** The leaderships whose rows {@link #extend} has put in front. */
  private final Set<FencedWriter> added = new HashSet<>();

  /** SQL text may have made a transaction read-only, unknown to the driver. Never cleared. */
  private boolean mayBeReadOnly;

  /** The same for SERIALIZABLE. */
  private boolean mayBeSerializable;

  TransactionLock(WatchedConnection watched, ElectionRows rows, AuditedStatements audit) {
    this.watched = watched;
    this.target = watched.connection();
    this.rows = rows;
    this.audit = audit;
    this.prelude = new TransactionPrelude(target);
  }

  void noteSetting(String sql) {
    mayBeReadOnly = true;
    mayBeSerializable |= sql.toUpperCase(Locale.ROOT).contains("SERIALIZABLE");
  }

  boolean mayBeReadOnly() {
    return mayBeReadOnly;
  }

  boolean mayBeSerializable() {
    return mayBeSerializable;
  }

  boolean hasRows() {
    return !taken.isEmpty();
  }

  List<ElectionRow> rows() {
    return List.copyOf(taken);
  }

  FencedTransaction innermost() {
    return taken.getLast().fence();
  }

  void selectRows(NestedWriters worker) throws SQLException {
    while (taken.size() < worker.all().size()) {
      taken.add(rows.take(target, worker.all().get(taken.size())));
    }
  }

  /** Returns whether this statement of the prelude runs before the lock. It needs the lease too. */
  boolean tryDefer(NestedWriters worker, String sql, DriverSession session) throws SQLException {
    long leaseMillis = worker.combined().identity().requireMillisLeft("nothing was written");
    // A driver object can take locks too, without a statement.
    if (SqlCommands.isLock(sql) || session.mayBeExposed()) {
      if (!prelude.keepsSnapshot()) {
        return false;
      }
      prelude.limitIdling(leaseMillis);
    }
    watched.identifyBefore(sql);
    mayBeReadOnly |= sql.toLowerCase(Locale.ROOT).contains("transaction_read_only");
    return true;
  }

  /** Locks the rows in whichever transaction is open. Returns the innermost row's lock. */
  LockedFence checkRows(boolean adopts, boolean isOneStatement) throws SQLException {
    LockedFence last = null;
    for (ElectionRow row : taken) {
      last = row.fence().hold(watched, mayBeReadOnly, isOneStatement);
      if (adopts) {
        row.fence().requireClaimVisible(target);
      }
    }
    prelude.restoreIdling(innermost());
    audit.locked();
    return Objects.requireNonNull(last);
  }

  /**
   * Adds a batch's rows to a held lock, whose marker stays. Each batch repeats this, because a
   * rollback to a savepoint can release the rows, although only together with the earlier batch.
   * The innermost row is locked last again, to be the one that protected tables see (S-14).
   */
  void extend(List<FencedWriter> others) throws SQLException {
    for (FencedWriter other : others) {
      if (added.add(other)) {
        taken.add(0, rows.take(target, other));
      }
    }
    for (ElectionRow row : taken) {
      var _ = row.fence().hold(watched, /* mayBeReadOnly= */ false, /* isOneStatement= */ true);
      row.fence().requireClaimVisible(target);
    }
  }

  /** Commits if every lease has time left, and the transaction that took the lock is still open. */
  void commit(LockedFence held, Wrapper caller) throws SQLException {
    for (ElectionRow outer : taken.subList(0, taken.size() - 1)) {
      outer.fence().requireTimeLeft("the transaction was rolled back");
    }
    innermost().commit(watched, held, caller);
  }

  /** Sends nothing: the database releases the lock when the transaction ends. */
  void clear() {
    taken.forEach(rows::giveBack);
    taken.clear();
    added.clear();
    watched.endTransaction();
    prelude.reset();
  }
}
