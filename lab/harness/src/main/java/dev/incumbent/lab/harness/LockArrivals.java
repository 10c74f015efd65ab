package dev.incumbent.lab.harness;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import javax.sql.DataSource;

/**
 * The recovery case of {@code bench locks}: calls for fresh keys that arrive at a fixed rate,
 * whether or not earlier ones have finished. Each method returns the answer to one command.
 */
final class LockArrivals {
  private static final long SECOND = 1_000_000_000;
  private static final Duration WAIT = Duration.ofSeconds(2);
  private static final int MAX_THREADS = 4_000;
  private static final int STALL_RATE = 30;
  private static final int STALL_SECONDS = 20;
  private static final int MEASURED_SECONDS = 8;

  private final DataSource database;
  private final KeyLock lock;
  private final LockRequests requests;
  private final int rows;

  LockArrivals(DataSource database, KeyLock lock, LockRequests requests, int rows) {
    this.requests = requests;
    this.database = database;
    this.lock = lock;
    this.rows = rows;
  }

  /**
   * Returns {@code did CALLS NANOS}, for threads that wait for their answers. As in {@link
   * #overload}, neither the start nor the draining counts. The latency stays for later commands.
   */
  String saturate(int threads, long millis, long latencyNanos) {
    CountingSockets.delay(latencyNanos);
    long fromNanos = System.nanoTime() + WAIT.toNanos();
    long endNanos = fromNanos + millis * 1_000_000;
    AtomicLong completed = new AtomicLong();
    BusyClients.Work work =
        () -> {
          try {
            call(WAIT.multipliedBy(5));
          } catch (Exception _) {
            return; // A system may still be failing after an overload.
          }
          completed.addAndGet(isNowBetween(fromNanos, endNanos) ? 1 : 0);
        };
    var _ = BusyClients.run(threads, WAIT.toMillis() + millis, _ -> work);
    return "did " + completed + " " + (endNanos - fromNanos);
  }

  private static boolean isNowBetween(long fromNanos, long endNanos) {
    long now = System.nanoTime();
    return now - fromNanos >= 0 && now - endNanos < 0;
  }

  /** Returns {@code did CALLS NANOS}, counted once the queue has had two waits to fill. */
  String overload(long rate) throws InterruptedException {
    long fromNanos = System.nanoTime() + 2 * WAIT.toNanos();
    long endNanos = fromNanos + MEASURED_SECONDS * SECOND;
    AtomicLong completed = new AtomicLong();
    arrive(rate, endNanos, _ -> completed.addAndGet(isNowBetween(fromNanos, endNanos) ? 1 : 0));
    return "did " + completed + " " + (endNanos - fromNanos);
  }

  /**
   * Returns {@code did FAILURES NANOS} for the calls that arrive after the stall. The time runs
   * from its end to the first success, and is {@link Long#MAX_VALUE} without one.
   */
  String stall() throws InterruptedException {
    long backNanos = System.nanoTime() + STALL_SECONDS * SECOND;
    AtomicLong failures = new AtomicLong(STALL_RATE * MEASURED_SECONDS);
    AtomicLong firstNanos = new AtomicLong(Long.MAX_VALUE);
    CountingSockets.stallUntil(backNanos);
    arrive(
        STALL_RATE,
        backNanos + MEASURED_SECONDS * SECOND,
        arrivedNanos -> {
          if (arrivedNanos - backNanos >= 0) {
            failures.decrementAndGet();
            firstNanos.accumulateAndGet(System.nanoTime() - backNanos, Math::min);
          }
        });
    return "did " + failures + " " + firstNanos;
  }

  /** Reports the arrival time of each call that succeeds. One that finds no thread fails. */
  private void arrive(long rate, long endNanos, LongConsumer succeeded)
      throws InterruptedException {
    var threads =
        new ThreadPoolExecutor(
            0,
            MAX_THREADS,
            1,
            TimeUnit.MINUTES,
            new SynchronousQueue<>(),
            new ThreadPoolExecutor.DiscardPolicy());
    for (long left = (endNanos - System.nanoTime()) * rate / SECOND; left > 0; left--) {
      long dueNanos = endNanos - left * SECOND / rate;
      TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
      var _ =
          threads.submit(() -> {
            call(WAIT);
            succeeded.accept(dueNanos);
            return dueNanos;
          });
    }
    threads.shutdown();
    if (!threads.awaitTermination(2 * WAIT.toNanos(), TimeUnit.NANOSECONDS)) {
      threads.shutdownNow();
    }
  }

  private void call(Duration wait) throws Exception {
    int key = requests.newKey();
    lock.hold(key, true, wait, () -> update(key));
  }

  /** Keeps the counter's value, because several keys share its row. */
  private void update(int key) throws SQLException {
    try (Connection connection = database.getConnection();
        PreparedStatement update =
            connection.prepareStatement("UPDATE counter SET n = n WHERE id = ?")) {
      update.setInt(1, key % rows);
      update.executeUpdate();
    }
  }
}
