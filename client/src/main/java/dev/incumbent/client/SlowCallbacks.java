package dev.incumbent.client;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Logs slow user callbacks that delay other work, by name and once per call (C-3).
 *
 * <p>Thread-safe. The protocol thread calls {@link #check}.
 */
final class SlowCallbacks {
  private static final long SLOW_NANOS = 1_000_000_000;

  /** A separate logger, so that a program on a busy machine can turn it off. */
  private static final Logger LOG = System.getLogger("dev.incumbent.client.callbacks");

  private record Running(String what, long sinceNanos) {}

  private final ConcurrentSkipListMap<Long, Running> running = new ConcurrentSkipListMap<>();
  private final AtomicLong last = new AtomicLong();

  /** Records the start of user code that should be short, and returns the id for {@link #end}. */
  long begin(String what) {
    long id = last.incrementAndGet();
    running.put(id, new Running(what, System.nanoTime()));
    return id;
  }

  void end(long id) {
    running.remove(id);
  }

  /** Whether a callback is running that has not been reported yet. */
  boolean any() {
    return !running.isEmpty();
  }

  /** Reports what has become slow. */
  void check() {
    if (running.isEmpty()) {
      return;
    }
    long now = System.nanoTime();
    running
        .entrySet()
        .removeIf(entry -> {
          boolean slow = now - entry.getValue().sinceNanos >= SLOW_NANOS;
          if (slow) {
            LOG.log(
                Level.WARNING,
                "slow callback: {0} has been running for {1} ms",
                entry.getValue().what,
                (now - entry.getValue().sinceNanos) / 1_000_000);
          }
          return slow;
        });
  }
}
