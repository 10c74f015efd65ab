package dev.incumbent.core.machine;

import dev.incumbent.lease.LeaseTimings;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The holder's statement that a {@link Heartbeat} may renew this record. It is stored in {@link
 * HolderHints} as {@code heartbeat=SLOT EPOCH TTL}, with the epoch in hexadecimal. Further words
 * are ignored.
 *
 * <p>The holder's session stores a TTL of ten minutes beside the hint (S-2). A replica before
 * 0.11.0 can read the record but ignores heartbeats, so with the real TTL it would take the
 * election from a live leader. Only that session changes either. A malformed hint counts as none,
 * which leaves the stored TTL in force.
 *
 * @param slot the number of the heartbeat record
 * @param epoch identifies one chain of heartbeats in that slot
 * @param ttlMillis the session's real TTL
 */
public record QuiescentHint(int slot, long epoch, long ttlMillis) {
  public static final String NAME = "heartbeat";
  public static final long STORED_TTL_MILLIS = 600_000;

  private static final Pattern TEXT =
      Pattern.compile("([0-9]{1,9}) ([0-9a-f]{1,16}) ([0-9]{1,9})( .*)?");

  public String text() {
    return slot + " " + Long.toHexString(epoch) + " " + ttlMillis;
  }

  /** The session's real TTL. */
  static long ttlMillisOf(SessionRecord session) {
    return of(session).map(QuiescentHint::ttlMillis).orElse(session.ttlMillis());
  }

  static Optional<QuiescentHint> of(SessionRecord session) {
    return HolderHints.read(session, NAME)
        .map(TEXT::matcher)
        .filter(Matcher::matches)
        .map(it ->
            new QuiescentHint(
                Integer.parseInt(it.group(1)),
                Long.parseUnsignedLong(it.group(2), 16),
                Long.parseLong(it.group(3))))
        .filter(it -> it.ttlMillis >= LeaseTimings.MIN_TTL.toMillis())
        .filter(it -> it.ttlMillis <= session.ttlMillis());
  }
}
