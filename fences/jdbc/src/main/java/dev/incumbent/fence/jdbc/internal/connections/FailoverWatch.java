package dev.incumbent.fence.jdbc.internal.connections;

import static dev.incumbent.fence.jdbc.internal.connections.HelperThreads.tryExecute;

import dev.incumbent.coordinators.jdbc.internal.ApplicationPool;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.JdbcFenceConfig;
import dev.incumbent.fence.jdbc.internal.dialects.DialectSource;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.threads.internal.ThreadStarts;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Aborts calls that wait for a primary that has vanished or was demoted (L-7). While a call is
 * overdue, or after a read-only error, it probes for the current primary.
 *
 * <p>Threads: thread-safe. Its loop runs only while there is something to watch, and never calls a
 * driver.
 *
 * <p>Only a probe that finds the latest primary has an effect. A call whose server was replaced is
 * aborted. So is one whose server is unknown, soon after a change, if none of the application's
 * statements was sent. Any other uncertain call is only reported.
 *
 * <p>Behind a pooler, two statements of one connection can reach different servers. The fence's
 * check therefore names the server of its own transaction, and an unfenced statement is always
 * uncertain.
 */
public final class FailoverWatch {
  static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long REPORT_SECONDS = 30;

  /** How long after a read-only error the watch keeps looking for a writable server. */
  private static final long SEARCH_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** A login cannot be aborted, so probes can pile up. Each delays the next by another second. */
  private static final int MAX_PROBES = 32;

  /** A call that waits for the database. The base class represents a wait for a connection. */
  static class Waiter {
    volatile long sinceNanos = System.nanoTime();

    /** When a probe last found no sign that this call's server has been replaced. */
    volatile long verifiedNanos = sinceNanos;

    volatile @Nullable GrantId grant = CurrentLeadership.find().map(Leadership::grant).orElse(null);

    final boolean isOverdue(long nowNanos) {
      return nowNanos - sinceNanos >= PATIENCE_NANOS;
    }

    boolean needsCheck(long nowNanos) {
      return false;
    }

    /** Forgets a transaction whose connection is back in its pool, and aborts an abandoned one. */
    void check() {}

    /** Called when a probe that started at the given time has found the latest primary. */
    void judge(long askedNanos) {}

    String describeDoubt() {
      return "its pool has provided no connection. Check the database, and set the pool's"
          + " validation and login timeouts";
    }
  }

  /** A read-only error on a connection to a server. */
  private record Refusal(String server, long takenNanos, long nanos) {}

  final ServerIdentities servers;
  private final PrimaryProbe primary;
  private final Executor threads;
  private final Set<Waiter> waiters = ConcurrentHashMap.newKeySet();
  private final AtomicReference<@Nullable Refusal> refusal = new AtomicReference<>();
  private final AtomicBoolean running = new AtomicBoolean();
  private final Runnable loopStart = this::startLoop;
  private final AtomicInteger probes = new AtomicInteger();
  private volatile long nextProbeNanos = System.nanoTime();

  public FailoverWatch(JdbcFenceConfig config, DialectSource dialects, Executor threads) {
    this.threads = threads;
    this.servers = new ServerIdentities(dialects);
    this.primary = new PrimaryProbe(config, servers);
    ApplicationPool.limitLogins(config.writes());
    ApplicationPool.limitLogins(config.claims());
  }

  /** Borrows a connection. The wait is watched too, because the pool may be full of dead ones. */
  public Connection connect(DataSource source) throws SQLException {
    Waiter waiter = new Waiter();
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

  /** Returns true if the pool was just renewed, and this connection is to an earlier server. */
  boolean noteReadOnlyError(String server, long takenNanos) {
    if (primary.hasJustRenewed() && !servers.isLatest(server)) {
      return true;
    }
    refusal.set(new Refusal(server, takenNanos, System.nanoTime()));
    start();
    return false;
  }

  /** See {@link PrimaryProbe#cancel}. */
  public void cancel(Connection connection, DataSource source, List<Statement> statements) {
    primary.cancel(connection, source, statements);
  }

  /** Describes a waiting call of the leadership that can be neither verified nor aborted. */
  public Optional<String> findProblem(GrantId grant) {
    long limitNanos = System.nanoTime() - TimeUnit.SECONDS.toNanos(REPORT_SECONDS);
    return waiters.stream()
        .filter(it -> grant.equals(it.grant))
        .filter(it -> it.sinceNanos - limitNanos < 0 && it.verifiedNanos - limitNanos < 0)
        .findAny()
        .map(it ->
            "A database call has waited for more than %s s, and %s."
                .formatted(REPORT_SECONDS, it.describeDoubt()));
  }

  private boolean hasWork() {
    return !waiters.isEmpty() || refusal.get() != null;
  }

  private void start() {
    if (!running.get()) {
      // If the thread cannot start and there is no client to retry, the next call retries.
      boolean _ = ThreadStarts.tries(() -> ThreadStarts.soon(loopStart));
    }
  }

  private void startLoop() {
    if (hasWork() && running.compareAndSet(false, true)) {
      try {
        threads.execute(this::loop);
      } catch (OutOfMemoryError e) {
        running.set(false);
        throw e;
      }
    }
  }

  /** A task for which no thread can be started is retried in the next round. */
  private void loop() {
    try {
      do {
        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
        long now = System.nanoTime();
        waiters.stream()
            .filter(it -> it.needsCheck(now))
            .forEach(it -> tryExecute(threads, it::check));
        refusal.updateAndGet(it -> it == null || now - it.nanos() > SEARCH_NANOS ? null : it);
        if (now - nextProbeNanos >= 0
            && probes.get() < MAX_PROBES
            && (refusal.get() != null || waiters.stream().anyMatch(it -> it.isOverdue(now)))) {
          int seconds = ServerIdentities.PROBE_SECONDS + probes.getAndIncrement();
          nextProbeNanos = now + TimeUnit.SECONDS.toNanos(seconds);
          if (!tryExecute(threads, this::probe)) {
            probes.decrementAndGet();
          }
        }
      } while (hasWork());
    } finally {
      running.set(false);
      start();
    }
  }

  private void probe() {
    long askedNanos = System.nanoTime();
    Refusal refused = refusal.get();
    try {
      String found = primary.find();
      if (!servers.isLatest(found)) {
        return;
      }
      waiters.stream()
          .filter(it -> it.isOverdue(askedNanos))
          .forEach(it -> tryExecute(threads, () -> it.judge(askedNanos)));
      servers.findRecentChange().ifPresent(primary::renewPools);
      // If the server is the same, only the transaction was read-only.
      if (refused != null
          && (found.equals(refused.server()) || primary.renewPools(refused.takenNanos()))) {
        refusal.compareAndSet(refused, null);
      }
    } finally {
      probes.decrementAndGet();
    }
  }
}
