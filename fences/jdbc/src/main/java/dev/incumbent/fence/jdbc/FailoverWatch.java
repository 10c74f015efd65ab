package dev.incumbent.fence.jdbc;

import dev.incumbent.fence.jdbc.ServerIdentities.ServerIdentity;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;

/**
 * Frees work that waits for a primary that has vanished without closing its connections (L-7).
 * While a call is overdue, it asks on another connection which server is the primary now. A probe
 * that fails, hangs, or reaches a standby or an earlier primary through a pool proves nothing.
 *
 * <p>Threads: thread-safe. Its loop runs only while there are calls, and never calls a driver.
 */
final class FailoverWatch {
  static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final Logger LOG = System.getLogger(FailoverWatch.class.getName());
  private static final int PROBE_SECONDS = 5;

  /** Half of the time that a cancellation is given. */
  private static final long CANCEL_PROBE_MILLIS = 500;

  /** A login cannot be aborted, so probes can pile up. Each delays the next by another second. */
  private static final int MAX_PROBES = 32;

  /** Something that waits for the database. */
  interface Waiter {
    boolean isOverdue(long nowNanos);

    default boolean isAbandoned(long nowNanos) {
      return false;
    }

    default void abortIfAbandoned() {}

    default void abortIfReplaced(long askedNanos) {}
  }

  private final JdbcFenceConfig config;
  private final ServerIdentities servers;
  private final Executor threads;
  private final Set<Waiter> waiters = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean running = new AtomicBoolean();
  private final AtomicInteger probes = new AtomicInteger();

  /** The last primary to which a probe has opened a connection. */
  private volatile String confirmed = "";

  private CompletableFuture<Void> cancelProbe = CompletableFuture.completedFuture(null);

  FailoverWatch(JdbcFenceConfig config, DialectSource dialects, Executor threads) {
    this.config = config;
    this.threads = threads;
    this.servers = new ServerIdentities(dialects);
    HikariPools.limitLogins(config.writes());
    HikariPools.limitLogins(config.claims());
  }

  WatchedConnection watch(Connection connection) {
    return new WatchedConnection(connection, this, servers);
  }

  /** Takes a connection. A pool that is full of dead ones makes this call overdue too. */
  Connection connect(DataSource source) throws SQLException {
    long startNanos = System.nanoTime();
    Waiter waiter = nowNanos -> nowNanos - startNanos >= PATIENCE_NANOS;
    add(waiter);
    try {
      return source.getConnection();
    } finally {
      remove(waiter);
    }
  }

  void add(Waiter waiter) {
    if (servers.canFailOver()) {
      waiters.add(waiter);
      start();
    }
  }

  void remove(Waiter waiter) {
    waiters.remove(waiter);
  }

  private void start() {
    if (!running.get() && !waiters.isEmpty() && running.compareAndSet(false, true)) {
      threads.execute(this::loop);
    }
  }

  private void loop() {
    try {
      int secondsToProbe = 0;
      do {
        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
        long now = System.nanoTime();
        waiters.stream()
            .filter(it -> it.isAbandoned(now))
            .forEach(it -> threads.execute(it::abortIfAbandoned));
        if (--secondsToProbe <= 0
            && probes.get() < MAX_PROBES
            && waiters.stream().anyMatch(it -> it.isOverdue(now))) {
          int unanswered = probes.getAndIncrement();
          secondsToProbe = PROBE_SECONDS + unanswered;
          threads.execute(() -> probe(unanswered > 0));
        }
      } while (!waiters.isEmpty());
    } finally {
      running.set(false);
      start();
    }
  }

  /**
   * Closes the socket of a connection to a replaced primary. MySQL's and MariaDB's drivers cancel
   * and abort by sending {@code KILL} to the address, where the id may now be another session's.
   *
   * @return true if the connection must be neither cancelled nor aborted
   */
  boolean closeIfReplaced(Connection connection) {
    try {
      Connection physical = DriverSockets.physical(connection);
      Optional<ServerIdentity> own = servers.findLast(physical);
      if (own.isEmpty() || !DriverSockets.cancelsById(physical)) {
        return false;
      }
      if (!servers.isReplaced(own.get().primary())) {
        awaitProbe();
      }
      if (!servers.isReplaced(own.get().primary())) {
        return false;
      }
      DriverSockets.close(physical);
      return true;
    } catch (SQLException | IOException | IllegalAccessException | RuntimeException e) {
      LOG.log(Level.DEBUG, "Could not close a connection to a replaced primary", e);
      return false;
    }
  }

  /** Concurrent cancellations share one probe, and its deadline. */
  private void awaitProbe() {
    CompletableFuture<Void> shared;
    synchronized (this) {
      if (cancelProbe.isDone() && probes.get() < MAX_PROBES) {
        probes.incrementAndGet();
        cancelProbe = CompletableFuture.runAsync(() -> probe(true), threads);
      }
      shared = cancelProbe;
    }
    boolean interrupted = Thread.interrupted();
    try {
      shared.get(CANCEL_PROBE_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException | ExecutionException e) {
      shared.complete(null);
    } catch (InterruptedException e) {
      interrupted = true;
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void probe(boolean bypassPool) {
    long askedNanos = System.nanoTime();
    try {
      if (!servers.isLatest(findPrimary(bypassPool))) {
        return;
      }
      waiters.stream()
          .filter(it -> it.isOverdue(askedNanos))
          .forEach(it -> threads.execute(() -> it.abortIfReplaced(askedNanos)));
      if (servers.takeChange()) {
        HikariPools.renew(config.writes());
        HikariPools.renew(config.claims());
      }
    } finally {
      probes.decrementAndGet();
    }
  }

  /** A pooled connection may be older than the failover, so a new one checks its answer. */
  private String findPrimary(boolean bypassPool) {
    String pooled = bypassPool ? "" : ask(false);
    boolean mustConfirm =
        !pooled.isEmpty() && !pooled.equals(confirmed) && HikariPools.isPool(config.claims());
    String direct = bypassPool || mustConfirm ? ask(true) : "";
    String primary = direct.isEmpty() ? pooled : direct;
    servers.notePrimary(primary);
    return primary;
  }

  /** Returns the primary that a connection leads to; empty if that is unknown. */
  private String ask(boolean bypassPool) {
    long startNanos = System.nanoTime();
    DataSource source = config.claims();
    try (Connection connection =
        bypassPool ? HikariPools.connectDirectly(source) : source.getConnection()) {
      boolean isNew =
          (bypassPool && HikariPools.isPool(source))
              || (DriverSockets.isUnpooled(connection) && servers.findLast(connection).isEmpty());
      String primary = servers.probe(connection, PROBE_SECONDS * 1_000);
      if (isNew && !primary.isEmpty()) {
        servers.noteNewConnection(primary, startNanos);
        confirmed = primary;
      }
      return primary;
    } catch (SQLException | RuntimeException e) {
      LOG.log(Level.DEBUG, "Could not find out which database server is the primary", e);
      return "";
    }
  }
}
