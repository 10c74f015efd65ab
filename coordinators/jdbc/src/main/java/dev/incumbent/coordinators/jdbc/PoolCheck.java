package dev.incumbent.coordinators.jdbc;

import dev.incumbent.coordinators.jdbc.internal.ApplicationPool;
import dev.incumbent.threads.internal.Daemon;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;

/**
 * Renews the application's pool if it lends dead or read-only connections although a new one would
 * work (L-7). The store discards each of them too, but only one per attempt.
 *
 * <p>Threads: thread-safe. It connects in the background.
 */
final class PoolCheck {
  private static final Logger LOG = System.getLogger(PoolCheck.class.getName());
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Limits the pending logins, which cannot be aborted. */
  private static final int MAX_LOGINS = 4;

  private static final Map<DataSource, PoolCheck> CHECKS =
      Collections.synchronizedMap(new WeakHashMap<>());

  private final AtomicInteger logins = new AtomicInteger();
  private long nextNanos = System.nanoTime();

  /** Call it after a connection turned out to be dead or read-only. */
  static void start(JdbcAddress address, StoreTimeouts timeouts) {
    address
        .pool()
        .ifPresent(it ->
            CHECKS
                .computeIfAbsent(it, _ -> new PoolCheck())
                .start(it, address.dialect(), timeouts));
  }

  private synchronized void start(DataSource source, StoreDialect dialect, StoreTimeouts timeouts) {
    long nowNanos = System.nanoTime();
    if (nowNanos - nextNanos < 0 || logins.get() >= MAX_LOGINS) {
      return;
    }
    nextNanos = nowNanos + INTERVAL_NANOS;
    try {
      Daemon.thread("incumbent-jdbc-probe", () -> run(source, dialect, timeouts, nowNanos)).start();
    } catch (OutOfMemoryError e) {
      LOG.log(Level.DEBUG, "The next failure checks the pool", e);
    }
  }

  private void run(DataSource source, StoreDialect dialect, StoreTimeouts timeouts, long failed) {
    ApplicationPool pool = ApplicationPool.of(source);
    logins.incrementAndGet();
    try (Connection connection = pool.connectDirectly()) {
      connection.setAutoCommit(true);
      dialect.prepareBorrowed(connection, timeouts);
      if (!ApplicationPool.isReadOnlyByDefault(connection)) {
        boolean _ = pool.renew(failed, () -> {});
      }
    } catch (SQLException | RuntimeException e) {
      LOG.log(Level.DEBUG, "A new connection is no better than the pool's", e);
    } finally {
      logins.decrementAndGet();
    }
  }
}
