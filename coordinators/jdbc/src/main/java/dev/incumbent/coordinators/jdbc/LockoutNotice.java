package dev.incumbent.coordinators.jdbc;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Logs once when a lock has blocked this process's writes for some time, naming the holder, and
 * once more when writes resume.
 *
 * <p>Threads: thread-safe.
 */
final class LockoutNotice {
  /** Longer than any commit takes on a healthy disk. */
  static final Duration PATIENCE = Duration.ofSeconds(2);

  private static final Logger LOG = System.getLogger(LockoutNotice.class.getName());

  private final String place;
  private final Supplier<String> cause;
  private Optional<Long> sinceNanos = Optional.empty();
  private boolean said;

  /**
   * @param place the database's label for the log
   * @param cause supplies a sentence that names the lock's current holder
   */
  LockoutNotice(String place, Supplier<String> cause) {
    this.place = place;
    this.cause = cause;
  }

  /** Records that a write that started at {@code begunNanos} failed on another process's lock. */
  synchronized void refused(long begunNanos, long nowNanos) {
    long since = sinceNanos.orElse(begunNanos);
    sinceNanos = Optional.of(since);
    if (said || nowNanos - since < PATIENCE.toNanos()) {
      return;
    }
    said = true;
    LOG.log(
        Level.WARNING,
        "{0}: writes have been blocked for {1} ms. {2}",
        place,
        Long.toString((nowNanos - since) / 1_000_000),
        cause.get());
  }

  /** Records that a write has completed. */
  synchronized void over() {
    if (said) {
      LOG.log(Level.INFO, "{0}: writes are no longer blocked", place);
    }
    said = false;
    sinceNanos = Optional.empty();
  }
}
