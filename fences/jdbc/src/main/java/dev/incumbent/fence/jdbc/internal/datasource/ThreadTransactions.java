package dev.incumbent.fence.jdbc.internal.datasource;

import dev.incumbent.fence.jdbc.internal.dialects.SqlCommands;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The transactions of the connections that each thread has taken from one data source and not
 * closed. They are referenced weakly, so a connection that is never closed is not retained.
 *
 * <p>Threads: safe for use by any thread; each sees only its own.
 */
public final class ThreadTransactions {
  /** The current transaction of a connection. */
  interface Tracked {
    /** Also called by other threads. */
    boolean isClosed();

    boolean isOpen();

    End end();
  }

  /** A thread with more is probably filling a pool for others, so its oldest entry is dropped. */
  private static final int MAX_TRACKED = 64;

  @SuppressWarnings("ThreadLocalUsage") // One per data source, which is long-lived.
  private final ThreadLocal<List<WeakReference<Tracked>>> taken =
      ThreadLocal.withInitial(ArrayList::new);

  void add(Tracked transaction) {
    List<WeakReference<Tracked>> own = taken.get();
    own.removeIf(reference -> {
      Tracked earlier = reference.get();
      return earlier == null || earlier.isClosed();
    });
    if (own.size() == MAX_TRACKED) {
      own.removeFirst();
    }
    own.add(new WeakReference<>(transaction));
  }

  Stream<Tracked> ofThread() {
    return taken.get().stream().map(WeakReference::get).filter(Objects::nonNull);
  }

  public boolean anyOpen() {
    return ofThread().anyMatch(it -> it.isOpen() && !it.end().isCallingListeners());
  }

  /**
   * Whether a connection has only read since its commit or rollback. Spring calls a transaction's
   * listeners in that state, before it restores autocommit.
   */
  static final class End {
    private static final String SPRING_CALLBACKS =
        "org.springframework.transaction.support.TransactionSynchronizationUtils";

    private boolean isReached;

    /**
     * Only the starter keeps a lock's body off this connection. Other code could use it there, and
     * read from a snapshot that is older than the lock.
     */
    private boolean isCallingListeners() {
      return isReached
          && StackWalker.getInstance()
              .walk(all ->
                  all.anyMatch(it ->
                      it.getClassName().equals(SPRING_CALLBACKS)
                          && it.getMethodName().startsWith("invokeAfter")));
    }

    void noteCall(String method, boolean hasArguments) {
      switch (method) {
        case "commit", "rollback" -> isReached = !hasArguments;
        case "setAutoCommit" -> isReached = false;
        default -> {}
      }
    }

    void noteStatement(String sql) {
      isReached = isReached && SqlCommands.isQuery(sql);
    }
  }
}
