package dev.incumbent.fence.jdbc.internal.claims;

import dev.incumbent.fence.jdbc.JdbcFenceConfig;
import dev.incumbent.fence.jdbc.internal.connections.BorrowedConnection;
import dev.incumbent.fence.jdbc.internal.connections.HelperThreads;
import dev.incumbent.fence.jdbc.internal.dialects.DialectSource;
import dev.incumbent.fence.jdbc.internal.drivers.PgpoolProbe;
import dev.incumbent.fence.jdbc.internal.drivers.PostgresDriver;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Probes the writers' data source for Pgpool-II if claims have another one. A direct connection
 * cannot see Pgpool-II, but would make it detach the primary by terminating one of its sessions.
 *
 * <p>Threads: thread-safe.
 */
@SuppressWarnings("ReferenceEquality")
final class WriterPoolProbe {
  /** The writers' pool may be exhausted, which must not stop a takeover. */
  private static final long PATIENCE_MILLIS = 1_000;

  private final JdbcFenceConfig config;
  private final DialectSource dialects;
  private final Executor threads;
  private final PgpoolProbe probe = new PgpoolProbe();

  /** Open while no probe runs in the background. Guarded by this object's monitor. */
  private CountDownLatch probed = new CountDownLatch(0);

  WriterPoolProbe(JdbcFenceConfig config, DialectSource dialects, Executor threads) {
    this.config = config;
    this.dialects = dialects;
    this.threads = threads;
  }

  /** Whether no writer's session may be terminated, as far as is known. */
  boolean forbidsTermination() {
    return probe.known().orElse(false);
  }

  /** Whether the writers are known to reach their database without Pgpool-II. */
  boolean isWithoutPgpool(Connection writes) throws SQLException {
    return config.claims() == config.writes()
        ? dialects.of(writes).findPgpool().filter(PgpoolProbe::isAbsent).isPresent()
        : probe.isAbsent();
  }

  /** Uses a writer's connection, or another one in the background if its transaction has begun. */
  void inspect(Connection writes) throws SQLException {
    if (isDue()
        && dialects.of(writes).findPgpool().isPresent()
        && (PostgresDriver.findIsInTransaction(writes).orElse(false)
            || probe.findDetaches(writes).isEmpty())) {
      var _ = start();
    }
  }

  /** Waits briefly for the result. Call it only on PostgreSQL. */
  void await() throws InterruptedException {
    if (isDue()) {
      var _ = start().await(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private boolean isDue() {
    return config.claims() != config.writes() && probe.known().isEmpty();
  }

  private synchronized CountDownLatch start() {
    CountDownLatch next = new CountDownLatch(1);
    if (probed.getCount() == 0 && HelperThreads.tryExecute(threads, () -> borrowAndProbe(next))) {
      probed = next;
    }
    return probed;
  }

  private void borrowAndProbe(CountDownLatch done) {
    try (BorrowedConnection writes =
        BorrowedConnection.forStatements(config.writes(), dialects, 0)) {
      var _ = probe.findDetaches(writes.connection());
    } catch (SQLException | RuntimeException e) {
      System.getLogger(WriterPoolProbe.class.getName())
          .log(Level.DEBUG, "The writers' data source could not be examined", e);
    } finally {
      done.countDown();
    }
  }
}
