package dev.incumbent.core.records;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * Whether a record was read without a break, always from one server. What was counted up to a break
 * counts no more: nobody here knows what happened meanwhile, and after a failover to a replica that
 * lagged the record does not tell it either.
 *
 * <p>Guarantees (S-2): a break is noted when a read failed, when the reader stood still for longer
 * than a call may take, and when another server answers. A storage that does not name its servers
 * may have another one after any call that failed.
 */
final class ReadContinuity {
  private Optional<String> server = Optional.empty();
  private OptionalLong lastNanos = OptionalLong.empty();
  private boolean missed;
  private long failures;

  /** Which server answered last; empty if that is not known. */
  Optional<String> server() {
    return server;
  }

  /** A read of the record failed. */
  void miss() {
    missed = true;
  }

  /** Whether another server answers than before. Asked before {@link #seen}. */
  boolean isAnother(Optional<String> now) {
    return lastNanos.isPresent() && !now.equals(server);
  }

  /**
   * The record was read.
   *
   * @param failedCalls how many calls of the storage have failed so far, whatever they were for
   * @param patienceNanos the longest time since the last read that is no break
   * @return whether there was no break since it was read before, if the same server answers
   */
  boolean seen(Optional<String> now, long nanos, long failedCalls, long patienceNanos) {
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
