package dev.incumbent.election;

import java.time.Duration;

/**
 * What the coordinator can do for this client now, so that an application can go on in a degraded
 * mode instead of running into refusals.
 *
 * <pre>
 * state         leader-only operations (changes, linearizable    stale reads
 *               reads, campaigns)
 * AVAILABLE     done                                             served, with their age
 * DEGRADED      refused at once with NO_QUORUM where a node      served by any node that is reached,
 *               knows it, else within the call's timeout; a      with their age
 *               campaign waits
 * UNREACHABLE   refused with UNAVAILABLE after the timeout; a    refused with UNAVAILABLE after the
 *               campaign waits                                   timeout
 * CLOSED        refused with UNAVAILABLE                         refused with UNAVAILABLE
 * </pre>
 *
 * <p>NOT guaranteed: that the next call finds the same. And it says nothing about a leadership: one
 * that is held stays valid to its deadline whatever the coordinator does ({@link
 * Leadership#inJeopardy}).
 *
 * <p>A value: immutable and safe for use by any thread.
 *
 * @param since how long it has been in that state, as of when it was asked
 * @param why for people; while it is available, what else keeps a candidate of this client from
 *     leading, such as a fence whose scope is missing, or else which of its jobs is overdue; empty
 *     if all is well
 * @param problem what kind of problem {@code why} describes
 */
public record CoordinatorHealth(State state, Duration since, String why, Problem problem) {
  /** Why it is unreachable at first, before each node was tried. */
  public static final String NOT_TRIED = "no node is connected yet";

  /** A health whose problem, if it has one, is of no particular kind. */
  public CoordinatorHealth(State state, Duration since, String why) {
    this(state, since, why, why.isEmpty() ? Problem.NONE : Problem.OTHER);
  }

  /** The kinds of problem that programs treat differently. */
  public enum Problem {
    NONE,
    /** The store rejects this client's login, or keeps rejecting its calls. */
    DENIED,
    /** This client can lead, but a scheduled job in which it takes part is overdue. */
    OVERDUE,
    /** An outage, or something else that keeps a candidate from leading. */
    OTHER
  }

  /** What it can do. */
  public enum State {
    /** A node that leads and serves is connected, and answers. */
    AVAILABLE,
    /** Nodes are connected, but none of them leads and answers: no quorum, or a failover. */
    DEGRADED,
    /** No node is connected. */
    UNREACHABLE,
    /** The client is closed. */
    CLOSED
  }
}
