package dev.incumbent.fence.jdbc.internal.datasource;

import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.LockedFence;
import java.sql.Savepoint;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state of a {@link ConnectionTransaction}, which does the I/O of each transition.
 *
 * <pre>
 * state     event                                     next
 * Unfenced  a leader's statement, or commit of work   Admitted
 * Admitted  the check passes                          Locked
 * Locked    a savepoint older than the lock ends      Doubtful
 * Doubtful  a statement or a commit passes the check  Locked
 * any       a check fails, or an error ends the work  Refused, and rolled back immediately
 * Refused   a statement or a commit                   Refused; the call repeats the refusal
 * Refused   autocommit is enabled                     Unfenced, unless that hides lost work
 * any       a commit or a rollback                    Unfenced
 * any       a statement in autocommit mode ends       Unfenced
 * any       its JTA transaction ends                  Unfenced, unless Refused
 * </pre>
 */
sealed interface TransactionState {
  /** No leader has used it. Tasks may have, which are checked only at the commit. */
  record Unfenced(boolean hasUnfencedWork) implements TransactionState {}

  /** It belongs to a leader, but only its {@link TransactionPrelude} has run. */
  record Admitted(NestedWriters writer, boolean hasUnfencedWork) implements TransactionState {}

  /**
   * Its rows have passed the check.
   *
   * @param newerSavepoints those set since the lock: JDBC objects, and names from SQL text
   */
  record Locked(
      NestedWriters writer, boolean hasUnfencedWork, LockedFence held, Set<Object> newerSavepoints)
      implements TransactionState {}

  /** The lock or its marker may be gone. */
  record Doubtful(NestedWriters writer, LockedFence held) implements TransactionState {}

  /**
   * The fence has rolled it back, and the caller has not.
   *
   * @param hasUnreportedLoss work was undone, and no failed commit has reported that yet
   */
  record Refused(
      @Nullable NestedWriters writer,
      boolean hasUnfencedWork,
      Exception reason,
      boolean hasUnreportedLoss)
      implements TransactionState {}

  /** The leaderships that the transaction belongs to. */
  default @Nullable NestedWriters writer() {
    return null;
  }

  /** The innermost row's lock, once all rows have passed the check. */
  default @Nullable LockedFence held() {
    return null;
  }

  /** Whether work or a savepoint precedes the lock, as it does in every doubtful transaction. */
  default boolean hasUnfencedWork() {
    return true;
  }

  default TransactionState workedUnfenced() {
    return switch (this) {
      case Unfenced it -> it.hasUnfencedWork ? it : new Unfenced(true);
      case Admitted it -> new Admitted(it.writer, true);
      case Locked it -> new Locked(it.writer, true, it.held, it.newerSavepoints);
      case Doubtful it -> it;
      case Refused it -> new Refused(it.writer, true, it.reason, it.hasUnreportedLoss);
    };
  }

  default TransactionState admitted(NestedWriters worker) {
    return this instanceof Unfenced ? new Admitted(worker, hasUnfencedWork()) : this;
  }

  default TransactionState locked(LockedFence held) {
    return new Locked(Objects.requireNonNull(writer()), hasUnfencedWork(), held, new HashSet<>());
  }

  default TransactionState doubted() {
    return this instanceof Locked it ? new Doubtful(it.writer, it.held) : this;
  }

  default void noteSavepoint(Object savepoint) {
    if (this instanceof Locked it) {
      it.newerSavepoints.add(savepoint);
    }
  }

  /** An unknown {@code Savepoint} shows that the transaction was started without the proxy. */
  default TransactionState savepointEnded(Object savepoint, boolean isReleased) {
    Set<Object> newer = this instanceof Locked it ? it.newerSavepoints : new HashSet<>();
    boolean isNewer = isReleased ? newer.remove(savepoint) : newer.contains(savepoint);
    return !isNewer && (hasUnfencedWork() || savepoint instanceof Savepoint) ? doubted() : this;
  }

  default TransactionState refused(Exception reason) {
    return new Refused(writer(), hasUnfencedWork(), reason, held() != null || hasUnfencedWork());
  }

  /** A read of the fence row has found a better reason for the refusal. */
  default TransactionState explained(Exception reason) {
    return this instanceof Refused it
        ? new Refused(it.writer, it.hasUnfencedWork, reason, it.hasUnreportedLoss)
        : this;
  }

  default TransactionState lossReported() {
    return this instanceof Refused it
        ? new Refused(it.writer, it.hasUnfencedWork, it.reason, false)
        : this;
  }

  /** The connection is closed. Its later calls are still the leader's. */
  default TransactionState closed() {
    NestedWriters writer = writer();
    return writer == null || held() == null ? this : new Admitted(writer, hasUnfencedWork());
  }
}
