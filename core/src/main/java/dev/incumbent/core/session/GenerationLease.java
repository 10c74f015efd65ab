package dev.incumbent.core.session;

import java.util.Optional;

/**
 * The lease that all leaderships of one generation share. It is immutable: each change produces a
 * new value, which the host publishes to all readers.
 *
 * <p>Guarantees: S-7 and lease rule 4. A lost lease is final, so a reader that saw it expire is
 * never contradicted by a later acknowledgement.
 *
 * <pre>
 * isLost  event                            next
 * false   another renewal is acknowledged  false, until the later deadline
 * false   a reader finds it expired        true; the host reports LeaseSeenExpired
 * false   the protocol declares it lost    true
 * true    any                              true
 * </pre>
 *
 * @param renewed the validity gained by the last acknowledged renewal; empty once the lease is lost
 */
public record GenerationLease(Optional<RenewedLease> renewed) {
  /** The final state, with no time left. */
  public static final GenerationLease LOST = new GenerationLease(Optional.empty());

  /** A generation's first lease. */
  public static GenerationLease of(RenewedLease first) {
    return new GenerationLease(Optional.of(first));
  }

  public boolean isLost() {
    return renewed.isEmpty();
  }

  /** Returns the lease after another acknowledged renewal. */
  public GenerationLease renewedBy(RenewedLease later) {
    return isLost() ? LOST : of(later);
  }

  /** Returns the lease after a reader has queried it at {@code now}: lost, if it had expired. */
  public GenerationLease askedAt(ClockReading now) {
    return remainingNanos(now) > 0 ? this : LOST;
  }

  /** The time left, or 0 if the lease is lost or expired. */
  public long remainingNanos(ClockReading now) {
    return renewed.isPresent() ? renewed.get().remainingNanos(now) : 0;
  }

  /** Whether the lease is valid, but half of its earned time has passed without a renewal. */
  public boolean inJeopardyAt(ClockReading now) {
    return renewed.isPresent() && renewed.get().inJeopardyAt(now);
  }
}
