package dev.incumbent.core.records.call;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * Tracks whether a record has been read without a gap, and always from the same server. A gap
 * invalidates all timing done so far, because this process cannot know what happened in between.
 * After a failover to a lagging replica, the record does not reveal it either.
 *
 * <p>Guarantees (S-2): a gap is recorded when a read fails, when the reader is paused for longer
 * than the call timeout, and when a different server replies. If a store does not identify its
 * servers, any failed call may mean a different server.
 */
public final class ReadContinuity {
  private Optional<String> server = Optional.empty();
  private OptionalLong lastNanos = OptionalLong.empty();
  private boolean missed;
  private long failures;

  /** The server that replied last; empty if unknown. */
  public Optional<String> server() {
    return server;
  }

  /** Records a failed read. */
  public void miss() {
    missed = true;
  }

  /** Records that something else has watched the holder until now, in place of the reads. */
  public void bridge(long nanos) {
    lastNanos = OptionalLong.of(nanos);
  }

  /** Whether a different server replied than before. Call this before {@link #seen}. */
  public boolean isAnother(Optional<String> now) {
    return lastNanos.isPresent() && !now.equals(server);
  }

  /**
   * Records a successful read.
   *
   * @param failedCalls how many store calls of any kind have failed so far
   * @param patienceNanos the longest time since the previous read that is not a gap
   * @return whether there was no gap since the previous read, assuming the same server
   */
  public boolean seen(Optional<String> now, long nanos, long failedCalls, long patienceNanos) {
    boolean steady =
        lastNanos.isPresent()
            && nanos - lastNanos.getAsLong() <= patienceNanos
            && !missed
            && (now.isPresent() || failedCalls == failures);
    server = now;
    lastNanos = OptionalLong.of(nanos);
    failures = failedCalls;
    missed = false;
    return steady;
  }
}
