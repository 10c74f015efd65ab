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

  /** The server that answered the last read; empty before it, or if the store names none. */
  private Optional<String> server = Optional.empty();

  /** When the last read returned, or a bridge ended; empty before the first. */
  private OptionalLong watchedUntilNanos = OptionalLong.empty();

  /** Whether a read has failed since the last one that succeeded. */
  private boolean readFailedSince;

  /**
   * The node's count of failed calls at the last read. If servers have no names, a higher count at
   * the next read is a gap.
   */
  private long failedCallsAtLastRead;

  /** The server that replied last; empty if unknown. */
  public Optional<String> server() {
    return server;
  }

  /** Records a failed read. */
  public void miss() {
    readFailedSince = true;
  }

  /** Records that something else has watched the holder until now, in place of the reads. */
  public void bridge(long nanos) {
    watchedUntilNanos = OptionalLong.of(nanos);
  }

  /** Whether a different server replied than before. Call this before {@link #seen}. */
  public boolean isAnother(Optional<String> now) {
    return watchedUntilNanos.isPresent() && !now.equals(server);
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
        watchedUntilNanos.isPresent()
            && nanos - watchedUntilNanos.getAsLong() <= patienceNanos
            && !readFailedSince
            && (now.isPresent() || failedCalls == failedCallsAtLastRead);
    server = now;
    watchedUntilNanos = OptionalLong.of(nanos);
    failedCallsAtLastRead = failedCalls;
    readFailedSince = false;
    return steady;
  }
}
