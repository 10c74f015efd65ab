package dev.incumbent.core.records;

import dev.incumbent.core.machine.RecordState;
import java.util.OptionalLong;

/**
 * The holder's wall clock at its last write, which is its last renewal.
 *
 * <p>The stamp is advisory: it is compared with another machine's clock, so it never ends a lease.
 * It only decides whether a lease is worth watching, and what people are shown.
 */
final class RenewalStamp {
  /** The name of the hint. */
  static final String HINT = "at";

  private RenewalStamp() {}

  /** The age of the last renewal; empty without a holder, or if the holder writes no stamp. */
  static OptionalLong ageMillis(RecordState state, long wallMillis) {
    return state.holderHint(HINT).filter(text -> text.matches("-?[0-9]{1,18}")).stream()
        .mapToLong(text -> Math.max(0, wallMillis - Long.parseLong(text)))
        .findFirst();
  }

  /** Whether the holder seems dead: its last renewal is older than its TTL. */
  static boolean isOverdue(RecordState state, long wallMillis) {
    long ageMillis = ageMillis(state, wallMillis).orElse(0);
    return state.lease().filter(lease -> ageMillis > lease.ttlMillis()).isPresent();
  }
}
