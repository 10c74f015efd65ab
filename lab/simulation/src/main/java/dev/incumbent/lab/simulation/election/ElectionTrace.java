package dev.incumbent.lab.simulation.election;

import dev.incumbent.lab.simulation.runtime.Scheduler;
import java.util.ArrayList;
import java.util.List;

/** Everything that happened in one run of the election lab, in order. It holds no verdicts. */
public final class ElectionTrace {
  /** The length of every run. */
  public static final long END_MILLIS = 45_000;

  /** What can happen. */
  public enum Kind {
    CAMPAIGNED,
    /** A candidacy ended without an election. */
    WITHDREW,
    VOTED,
    /** A node or server rejected a message of the election. */
    MESSAGE_REJECTED,
    /** A node learned of a higher term, ballot or epoch. */
    TERM_ADOPTED,
    ELECTED,
    STEPPED_DOWN,
    /** The coordinator ended a leadership, whether or not the leader knows. */
    REVOKED,
    CRASHED,
    PAUSED,
    RESUMED,
    CUT_OFF,
    RECONNECTED,
    CLOCK_SLOWED,
    WRITE_DELAYED,
    MESSAGE,
    CLAIM_ACCEPTED,
    CLAIM_REJECTED,
    WRITE_ACCEPTED,
    WRITE_REJECTED
  }

  /** Why a node stopped leading or campaigning, or why a message was rejected. */
  public enum Reason {
    NONE,
    HIGHER_TERM,
    OUTRANKED,
    OTHER_LEADER,
    ALREADY_VOTED,
    HELD,
    NO_MAJORITY,
    LOST_QUORUM,
    LEASE_EXPIRED,
    SUSPECTED,
    REVOKED
  }

  /**
   * One event. Fields that do not apply to its kind are 0 or {@link Reason#NONE}.
   *
   * @param token identifies a leadership, whether or not the store checks it. In the events of an
   *     election it is the term, ballot or epoch, if candidates have one
   * @param replica the replica of the store that answered
   * @param write identifies a write across replicas
   * @param peer the site that voted for {@code node}, or rejected its message
   */
  public record Event(
      long atMillis,
      Kind kind,
      int node,
      long token,
      int replica,
      long write,
      int peer,
      Reason reason) {
    public Event(long atMillis, Kind kind, int node, long token, int replica, long write) {
      this(atMillis, kind, node, token, replica, write, 0, Reason.NONE);
    }
  }

  private final Scheduler scheduler;
  private final List<Event> events = new ArrayList<>();

  public ElectionTrace(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  public Scheduler scheduler() {
    return scheduler;
  }

  public void add(Kind kind, int node) {
    add(kind, node, 0, 0, 0);
  }

  public void add(Kind kind, int node, long token) {
    add(kind, node, token, 0, 0);
  }

  public void add(Kind kind, int node, long token, int replica, long write) {
    events.add(new Event(scheduler.now() / Scheduler.MILLI, kind, node, token, replica, write));
  }

  public void add(Kind kind, int node, long token, Reason reason) {
    addAnswer(kind, node, token, 0, reason);
  }

  /** Adds the answer of {@code peer} to a message of {@code node}. */
  public void addAnswer(Kind kind, int node, long token, int peer, Reason reason) {
    events.add(new Event(scheduler.now() / Scheduler.MILLI, kind, node, token, 0, 0, peer, reason));
  }

  public List<Event> events() {
    return List.copyOf(events);
  }
}
