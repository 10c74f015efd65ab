package dev.incumbent.core.machine;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.session.SessionId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The content of a heartbeat record, through which one session renews all its quiescent records. A
 * <i>chain</i> is one epoch's unbroken series of writes, each conditional on the previous one.
 *
 * <p>Every release reads the record as a deleted election. It has one idle session, whose client
 * name is {@code heartbeat EPOCH COUNT WAKE_UPS WALL_CLOCK running|ended}, with the epoch in
 * hexadecimal. Further words are ignored.
 *
 * @param epoch random, and identifies the chain
 * @param count the number of the chain's heartbeats; 0 if another client replaced a missing record
 * @param wakeUps changes whenever followers must read the quiescent records again
 * @param atMillis the holder's wall clock, which never ends a lease
 * @param ended whether another client has ended the chain
 */
public record Heartbeat(long epoch, long count, long wakeUps, long atMillis, boolean ended) {
  private static final String PREFIX = "incumbent-heartbeat/";
  private static final SessionId SESSION = new SessionId(0, 0);
  private static final long SESSION_TTL_MILLIS = 1_000;
  private static final Pattern TEXT =
      Pattern.compile(
          "heartbeat ([0-9a-f]{1,16}) ([0-9]{1,18}) ([0-9]{1,18}) (-?[0-9]{1,18})"
              + " (running|ended)( .*)?");

  public static ElectionName name(int slot) {
    return new ElectionName(PREFIX + slot);
  }

  /** Whether a record of this name may be a heartbeat record. It may also be an election. */
  public static boolean isName(ElectionName name) {
    return name.value().startsWith(PREFIX);
  }

  /** The record's heartbeat; empty if it has none, or has ever been an election. */
  public static Optional<Heartbeat> of(RecordState record) {
    return record
        .state()
        .tables()
        .session(SESSION)
        .filter(_ -> !record.wasElection())
        .map(it -> TEXT.matcher(it.client()))
        .filter(Matcher::matches)
        .map(it ->
            new Heartbeat(
                Long.parseUnsignedLong(it.group(1), 16),
                Long.parseLong(it.group(2)),
                Long.parseLong(it.group(3)),
                Long.parseLong(it.group(4)),
                it.group(5).equals("ended")));
  }

  /** The body of the heartbeat record. */
  public Bytes encode(ElectionName name) {
    String numbers = Long.toHexString(epoch) + " " + count + " " + wakeUps + " " + atMillis;
    String text = "heartbeat " + numbers + (ended ? " ended" : " running");
    SessionRecord session = SessionRecord.opened(SESSION, SESSION_TTL_MILLIS, text, 0);
    return RecordState.none(name).with(StateTables.empty().with(session)).encode();
  }
}
