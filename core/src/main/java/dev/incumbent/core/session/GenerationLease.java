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
 * lease   event                              next
 * held    another renewal is acknowledged    held, up to the later deadline
 * held    somebody asks, and it is over      lost; the protocol is told LeaseSeenExpired
 * held    the protocol calls it lost         lost
 * lost    any                                lost
 * </pre>
 *
 * @param renewed the validity gained by the last acknowledged renewal; empty once the lease is lost
 */
public record GenerationLease(Optional<RenewedLease> renewed) {
  /** No time is left, for ever. */
  public static final GenerationLease LOST = new GenerationLease(Optional.empty());

  /** A generation's first lease. */
  public static GenerationLease of(RenewedLease first) {
    return new GenerationLease(Optional.of(first));
  }

  public boolean isLost() {
    return renewed.isEmpty();
  }

  /** After another renewal was acknowledged. */
  public GenerationLease renewedBy(RenewedLease later) {
    return isLost() ? LOST : of(later);
  }

  /** After somebody was told how much time is left at {@code now}. */
  public GenerationLease askedAt(ClockReading now) {
    return remainingNanos(now) > 0 ? this : LOST;
  }

  /** The time left; 0 if it is lost or over. */
  public long remainingNanos(ClockReading now) {
    return renewed.isPresent() ? renewed.get().remainingNanos(now) : 0;
  }

  /** Whether it is valid, but no answer has renewed it for a while. */
  public boolean inJeopardyAt(ClockReading now) {
    return renewed.isPresent() && renewed.get().inJeopardyAt(now);
  }
}
