package dev.incumbent.fence.jdbc.internal.connections;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a pool has taken a connection back although its borrower did not close it. JTA
 * pools do that when a transaction ends or times out, and others when they consider it leaked. The
 * session may then have another user, so it must not be aborted or cancelled (L-7).
 *
 * <p>A closed handle usually shows that. Agroal, however, closes its handles before the transaction
 * manager commits or rolls back, which can hang. So a loan also lasts as long as the Narayana
 * transaction in which it started.
 *
 * <p>Threads: created by the borrower's thread, and then thread-safe. Sends nothing to the server.
 */
public final class ConnectionLoan {
  /** Null without Agroal's integration: the first call creates the transaction manager. */
  static final @Nullable Method NARAYANA =
      OptionalMethods.find(
                  "io.agroal.narayana.NarayanaTransactionIntegration", "getTransactionAware")
              == null
          ? null
          : OptionalMethods.find("com.arjuna.ats.jta.TransactionManager", "transactionManager");

  /** JTA's statuses committed, rolled back, unknown and no transaction. */
  private static final Set<Integer> FINISHED = Set.of(3, 4, 5, 6);

  private static final long POLL_MILLIS = 100;
  private static final int MAX_POLLS = 50;

  public final JtaEnlistment enlistment;
  private final Connection pooled;

  /** The borrower's Narayana transaction, if any. */
  private final @Nullable Object transaction;

  private @Nullable Thread check;
  private volatile boolean isClosed;

  public ConnectionLoan(Connection pooled) {
    this.pooled = pooled;
    enlistment = new JtaEnlistment(pooled);
    transaction =
        NARAYANA == null
            ? null
            : OptionalMethods.call(OptionalMethods.call(null, NARAYANA), "getTransaction");
  }

  /**
   * Whether the pool has taken the connection back.
   *
   * @param ignoresHandle true if a closed handle proves nothing, as while a call is blocked on it
   */
  boolean isOver(boolean ignoresHandle) {
    return findIsFinished(transaction).orElse(!ignoresHandle) && isHandleClosed();
  }

  /** Empty unless it is a JTA transaction. */
  public static Optional<Boolean> findIsFinished(@Nullable Object transaction) {
    return OptionalMethods.call(transaction, "getStatus") instanceof Integer status
        ? Optional.of(FINISHED.contains(status))
        : Optional.empty();
  }

  /**
   * Uses another thread, because some drivers and wrappers block while a statement runs. A closed
   * handle does not reach them.
   */
  private synchronized boolean isHandleClosed() {
    if (check == null || !check.isAlive()) {
      check = HelperThreads.start(this::askHandle);
    }
    if (check.getState() == Thread.State.NEW) {
      askHandle();
    }
    int polls = 0;
    while (!HelperThreads.await(check, POLL_MILLIS)
        && check.getState() == Thread.State.RUNNABLE
        && ++polls < MAX_POLLS) {
      // It is waiting for a processor, not for a driver's lock.
    }
    return isClosed;
  }

  private void askHandle() {
    isClosed = false;
    try {
      isClosed = pooled.isClosed();
    } catch (SQLException | RuntimeException _) {
      isClosed = true;
    }
  }
}
