package dev.incumbent.history;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An observed event. Times are nanoseconds on the monotonic clock that all processes of one machine
 * share. They are taken by the named process itself, or by a recorder that the process notifies
 * before and after each call.
 *
 * <p>The names of these records and their components are the history file's format.
 */
public sealed interface HistoryEvent {
  /** The coordinator granted an election. An observer reports these in log order. */
  record Granted(String election, long position, long token, String grant, String candidate)
      implements HistoryEvent {}

  /** The coordinator ended a leadership. An observer reports these in log order. */
  record Ended(
      String election, long position, long token, String grant, String reason, long seenNanos)
      implements HistoryEvent {}

  /** A candidate claimed a fence. The claim was committed before {@code atNanos}. */
  record Claimed(String process, String storage, String election, long token, long atNanos)
      implements HistoryEvent {}

  /** A candidate's work started. */
  record Elected(String process, String election, long token, long atNanos)
      implements HistoryEvent {}

  /** A candidate saw its leadership's stop signal. */
  record StopSeen(String process, String election, long token, long atNanos)
      implements HistoryEvent {}

  /** A candidate's work returned, and no part of it is still running. */
  record WorkReturned(String process, String election, long token, long atNanos)
      implements HistoryEvent {}

  /** A candidate was notified that its leadership ended. */
  record EndTold(String process, String election, long token, long atNanos)
      implements HistoryEvent {}

  /**
   * A process attempted a write.
   *
   * @param value unique among all writes
   * @param position the position in its commit order that the store returned; empty if it gave none
   */
  record Write(
      String process,
      String storage,
      String election,
      long token,
      String value,
      long callNanos,
      long returnNanos,
      Outcome outcome,
      Optional<Long> position)
      implements HistoryEvent {}

  /** A write that a store had committed, according to the final read at the end of the run. */
  record Committed(String storage, String election, long position, long token, String value)
      implements HistoryEvent {}

  /**
   * A read.
   *
   * @param linearizable whether the result claimed to be linearizable
   */
  record Read(
      String process,
      String storage,
      long callNanos,
      long returnNanos,
      boolean linearizable,
      long position)
      implements HistoryEvent {}

  /**
   * An operation on a register: a key that several processes read and write, and to which no value
   * is written twice.
   *
   * @param expected the value that a compare-and-set expects; empty for none
   * @param value the value that was read or was to be written; empty for none
   * @param outcome {@code REFUSED} for a compare-and-set that found another value, and for a write
   *     that was definitely not applied
   */
  record RegisterUse(
      String process,
      String register,
      Action action,
      String expected,
      String value,
      long callNanos,
      long returnNanos,
      Outcome outcome)
      implements HistoryEvent {
    /** The kind of operation. Only reads that claimed to be linearizable are recorded. */
    public enum Action {
      READ,
      WRITE,
      COMPARE_AND_SET
    }
  }

  /**
   * A leadership reported itself valid at some instant between the two times.
   *
   * @param exclusive whether it is {@code AFTER_LEASE}, so that no two leaderships of its election
   *     may be valid at once
   */
  record Valid(
      String process,
      String election,
      long token,
      boolean exclusive,
      long callNanos,
      long returnNanos)
      implements HistoryEvent {}

  /**
   * An observer of all elections received an event. These are recorded in delivery order.
   *
   * @param resync whether it received the state as of this position instead of a single event
   * @param index with {@code ordinal}, the position in the total order of events
   * @param what the event; empty for a resync
   */
  record Observed(String observer, boolean resync, long index, int ordinal, String what)
      implements HistoryEvent {}

  /** A coordinator node reported its Raft term, and whether it is the leader of that term. */
  record RaftTerm(String node, long term, boolean leads) implements HistoryEvent {}

  /**
   * All faults were healed at {@code atNanos}. An operation that starts later must succeed within
   * the bound.
   */
  record Healed(long atNanos, long boundNanos) implements HistoryEvent {}

  /** A process started; {@code process} names this incarnation only. */
  record Started(String process, long atNanos) implements HistoryEvent {}

  /** A process was killed, after {@code atNanos}. */
  record Killed(String process, long atNanos) implements HistoryEvent {}

  /** A process was paused, and sent nothing between the two times. */
  record Stopped(String process, long fromNanos, long toNanos) implements HistoryEvent {}

  /**
   * A command that a candidate ran while it led, from the first heartbeat of any of its processes
   * to the last.
   *
   * @param exclusive whether no two commands of its election may run at once
   * @param leaseNanos how long its leadership can stay valid after the candidate's last message
   */
  record Ran(
      String process,
      String election,
      long token,
      boolean exclusive,
      long leaseNanos,
      long firstNanos,
      long lastNanos)
      implements HistoryEvent {}

  /**
   * An interval in which no majority of the coordinator's nodes was running, from after the kill
   * until before the restart.
   *
   * @param leaseNanos how long into the interval an earlier leadership can stay valid
   */
  record NoQuorum(long fromNanos, long toNanos, long leaseNanos) implements HistoryEvent {}

  /** A fault was injected. {@code evidence} is empty if nothing shows that it took effect. */
  record Fault(String kind, String target, String evidence) implements HistoryEvent {}

  /**
   * An interval in which leaderships may be lost, from before a fault until its effects are over.
   *
   * @param whose the candidates that may lose their leaderships, or {@code *} for all
   */
  record Disturbed(String what, List<String> whose, long fromNanos, long toNanos)
      implements HistoryEvent {
    public Disturbed {
      whose = List.copyOf(whose);
    }
  }

  /**
   * An interval in which a fault left the coordinator a working majority. A candidate that the
   * fault did not hit keeps its leaderships, unless the coordinator was out of its reach for too
   * long (L-3).
   *
   * @param remainingNanos for each candidate, the least time that its lease has left when a gap
   *     starts
   */
  record Failover(String what, Map<String, Long> remainingNanos, long fromNanos, long toNanos)
      implements HistoryEvent {
    public Failover {
      remainingNanos = Map.copyOf(remainingNanos);
    }
  }

  /**
   * An interval in which a fault was active that the coordinator must work around.
   *
   * @param elections those whose leaders must work steadily from {@code resumeByNanos} on
   * @param keepsLeaderships whether the failover must also be too short to end a leadership
   */
  record Sustained(
      String what,
      List<String> elections,
      boolean keepsLeaderships,
      long fromNanos,
      long resumeByNanos,
      long toNanos)
      implements HistoryEvent {
    public Sustained {
      elections = List.copyOf(elections);
    }
  }

  /** A candidate's process or a node missed its heartbeats between the two times. */
  record Silent(String who, long fromNanos, long toNanos) implements HistoryEvent {}

  /** A handover was requested, at or after {@code atNanos}. */
  record HandoverAsked(String election, long atNanos) implements HistoryEvent {}

  /** The outcome of a write, as its caller knows it. */
  enum Outcome {
    /** Acknowledged. */
    OK,
    /** Definitely not applied. */
    REFUSED,
    /** Applied once or not at all. */
    UNKNOWN
  }
}
