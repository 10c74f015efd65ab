package dev.incumbent.core.records.sync;

import static dev.incumbent.core.protocol.Invariant.check;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.records.call.PendingWrite.Asked;
import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.election.ElectionName;
import dev.incumbent.session.SessionId;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Lets a distant client write to a record that changes faster than its round trip (K-4). After
 * losing several races, it asks the others to yield, outside the record. They then defer their new
 * campaigns until it has written. Requests are hints: they may be lost, late or repeated.
 *
 * <p>A write accompanies each request, so the read after its conflict finds the record at rest.
 * That read and the next write must fit in the 500 ms, which allows a round trip of about 200 ms. A
 * client that keeps losing does not yield itself. An {@code onlyIfVacant} campaign yields, but
 * requests nothing.
 *
 * <p>A deferred campaign keeps its place in the request window. With a TTL below 8 s, a full
 * deferral counts as a late reply, which halves that window.
 */
public final class YieldRequests {
  /** The longest that a request counts, and the longest that a campaign is deferred. */
  static final long NANOS = 500_000_000;

  static final int LOSSES = 3;

  /** Precedes each request, so that ordinary contention between near clients causes none. */
  private static final long PATIENCE_NANOS = 100_000_000;

  /** It is served once the index of the session's last write is no longer {@code lastWrite}. */
  public record YieldRequest(SessionId session, long lastWrite, ElectionName election) {
    String text() {
      return session.high() + " " + session.low() + " " + lastWrite + " " + election;
    }

    public static Optional<YieldRequest> parse(String text) {
      String[] parts = text.split(" ", 4);
      try {
        SessionId id = new SessionId(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
        ElectionName election = new ElectionName(parts[3]);
        return Optional.of(new YieldRequest(id, Long.parseLong(parts[2]), election));
      } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
        return Optional.empty();
      }
    }
  }

  private record Heard(long lastWrite, long endNanos) {}

  private final RecordStep step;
  private final SessionId own;

  /** The last request of each other session, until it is found to be served or expired. */
  private final TreeMap<SessionId, Heard> heard = new TreeMap<>();

  /**
   * The writes of other clients that were read while this one had to write, since it last wrote or
   * answered a request.
   */
  private long losses;

  /** The earliest time of this client's next request. Valid while {@link #losses} is positive. */
  private long requestAtNanos;

  /**
   * When a request first fell due during these losses; empty if none has. The client's operations
   * are not rejected as contended until the others have had {@link #NANOS} from then to yield.
   */
  private OptionalLong firstRequestNanos = OptionalLong.empty();

  YieldRequests(RecordStep step, SessionId own) {
    this.step = step;
    this.own = own;
  }

  /** Counts a write by another client while this one had to write. Returns the request to send. */
  Optional<YieldRequest> lost(RecordState state) {
    boolean due = ++losses >= LOSSES && requestAtNanos - step.nanos() <= 0;
    if (due || losses == 1) {
      requestAtNanos = step.nanos() + PATIENCE_NANOS;
    }
    if (due && firstRequestNanos.isEmpty()) {
      firstRequestNanos = OptionalLong.of(step.nanos());
    }
    return due && areSupported()
        ? Optional.of(new YieldRequest(own, state.lastWriteOf(own), state.name()))
        : Optional.empty();
  }

  /** Whether this client has yet to send a request, or its first request still counts. */
  boolean expectsYield() {
    return areSupported() && step.nanos() - firstRequestNanos.orElse(step.nanos()) < NANOS;
  }

  private boolean areSupported() {
    return step.capabilities().pushes() && !step.capabilities().staleReads();
  }

  /** Whether others may be yielding to this client, and so wait for its write. */
  boolean mayHaveRequested() {
    return losses >= LOSSES;
  }

  void resetLosses() {
    firstRequestNanos = OptionalLong.empty();
    losses = 0;
  }

  public void received(YieldRequest request) {
    heard.values().removeIf(it -> it.endNanos() - step.nanos() <= 0);
    if (!request.session().equals(own)) {
      heard.put(request.session(), new Heard(request.lastWrite(), step.nanos() + NANOS));
    }
  }

  /** When to review a campaign that is deferred; empty if it is not. */
  OptionalLong deferral(Asked campaign, RecordState state) {
    long limitNanos = campaign.nanos() + NANOS;
    if (heard.isEmpty() || losses >= LOSSES || limitNanos - step.nanos() <= 0) {
      return OptionalLong.empty();
    }
    heard.entrySet().removeIf(it -> state.lastWriteOf(it.getKey()) > it.getValue().lastWrite());
    return heard.entrySet().stream()
        .filter(it -> state.lastWriteOf(it.getKey()) == it.getValue().lastWrite())
        .mapToLong(it -> it.getValue().endNanos())
        .filter(end -> end - step.nanos() > 0)
        .map(end -> end - limitNanos < 0 ? end : limitNanos)
        .findFirst();
  }

  void checkInvariants() {
    check(firstRequestNanos.isEmpty() || losses >= LOSSES, "only repeated losses cause a request");
  }
}
