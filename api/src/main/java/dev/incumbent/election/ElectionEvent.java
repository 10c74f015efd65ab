package dev.incumbent.election;

import dev.incumbent.codec.Bytes;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.session.SessionId;
import java.util.Optional;

/**
 * A change in an election, as delivered to an observer.
 *
 * @param position the event's place in the order of all events; strictly increasing, but possibly
 *     with gaps
 * @param token the token of the leadership concerned; empty for {@code JOINED}, {@code LEFT} and
 *     {@code UPDATED}
 * @param reason why the leadership ended or was withdrawn; empty for other events
 * @param metadata the candidate's metadata for {@code JOINED}, {@code GRANTED} and {@code UPDATED};
 *     empty for other events
 */
public record ElectionEvent(
    Position position,
    ElectionName election,
    Kind kind,
    CandidateName candidate,
    SessionId session,
    Optional<FencingToken> token,
    Optional<GrantId> grant,
    Optional<EndReason> reason,
    Bytes metadata) {

  /** The index of the log entry, and the zero-based ordinal of the event within that entry. */
  public record Position(long index, int ordinal) implements Comparable<Position> {
    @Override
    public int compareTo(Position other) {
      int byIndex = Long.compare(index, other.index);
      return byIndex != 0 ? byIndex : Integer.compare(ordinal, other.ordinal);
    }
  }

  /** The type of an event. */
  public enum Kind {
    /** A candidate joined the queue. */
    JOINED(1),
    /** A candidate left the queue without being elected. */
    LEFT(2),
    /** A candidate was elected. */
    GRANTED(3),
    /** The leader reported that it has claimed every fence. */
    PROMOTED(4),
    /** The leadership was withdrawn and is about to end. */
    WITHDRAWN(5),
    /** The leadership ended. */
    ENDED(6),
    /** The metadata of a waiting or leading candidate changed. */
    UPDATED(7);

    private final int wireNumber;

    Kind(int wireNumber) {
      this.wireNumber = wireNumber;
    }

    /** Returns the number that represents this kind in the wire protocol. */
    public int wireNumber() {
      return wireNumber;
    }

    /**
     * Returns the kind with the given wire number.
     *
     * @throws IllegalArgumentException if the number is unknown
     */
    public static Kind ofWireNumber(int number) {
      for (Kind kind : values()) {
        if (kind.wireNumber == number) {
          return kind;
        }
      }
      throw new IllegalArgumentException("election event kind " + number + " is unknown");
    }
  }
}
