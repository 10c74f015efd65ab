package dev.incumbent.internal.leader;

import java.util.List;

/**
 * Decides when this replica joins and leaves one election. It is a pure state machine, whose
 * actions {@link ElectionCandidate} performs.
 *
 * <p>Guarantee: the replica has at most one started campaign. After it has left one, the next
 * starts only when the methods of the former have returned (S-5).
 *
 * <pre>
 * state            event    next         actions
 * NEW, STOPPED     START    (open)
 * SUSPENDED        RESUME   (open)
 * IDLE             CALL     (join)
 * REJOINING        LEFT     REJOINING    REJOIN
 * IDLE, REJOINING  JOINED   CAMPAIGNING
 * CAMPAIGNING      DENIED   CAMPAIGNING  JOIN
 * CAMPAIGNING      SUSPEND  SUSPENDED    LEAVE, ANSWER
 * IDLE, REJOINING  SUSPEND  SUSPENDED    ANSWER
 * CAMPAIGNING      STOP     STOPPED      LEAVE, ANSWER
 * any other        STOP     STOPPED      ANSWER
 *
 * choice  when                           next       actions
 * (open)  the replica may not campaign   STOPPED
 *         a guest that has had no CALL   IDLE       OPEN
 *         otherwise                      (join)     OPEN
 * (join)  it has never left a campaign   IDLE       JOIN
 *         otherwise                      REJOINING  AWAIT_LEFT
 * </pre>
 *
 * <p>Any other event changes nothing, except that a {@code CALL} is remembered. Joining can fail,
 * so only {@code JOINED} leads to {@code CAMPAIGNING}.
 *
 * <p>Threads: one event at a time. Any thread may read {@link #state}.
 */
final class CandidateProtocol {
  enum State {
    /** The application has yet to start. */
    NEW,
    /** In service, without a campaign. */
    IDLE,
    /** Its next campaign waits until the former one has left. */
    REJOINING,
    /** Its campaign has started. It may lead, wait, or have been denied. */
    CAMPAIGNING,
    /** It cannot serve the election; see {@link SuspensionPolicy}. */
    SUSPENDED,
    /** The replica is switched off, or its application has stopped. */
    STOPPED
  }

  enum Event {
    /** The application has started, the replica was switched on, or a lazy bean was created. */
    START,
    /** A method was called while there was no campaign. */
    CALL,
    /** The former campaign has left. */
    LEFT,
    /** The campaign has started. */
    JOINED,
    /** The campaign was denied a while ago, and the credential may have been replaced since. */
    DENIED,
    SUSPEND,
    RESUME,
    STOP
  }

  enum Action {
    /** Forget the former campaign, and log the methods that this replica does not schedule. */
    OPEN,
    /** Create a campaign, start it, and report {@code JOINED}. A failure reaches the caller. */
    JOIN,
    /** Create a campaign, and report {@code LEFT} when the former one has left. */
    AWAIT_LEFT,
    /** Start that campaign, and report {@code JOINED}. If it is rejected, repeat {@code LEFT}. */
    REJOIN,
    /** Stop the campaign. */
    LEAVE,
    /** Release the calls that wait to learn whether this replica leads. */
    ANSWER
  }

  private volatile State state;
  private boolean wasCalled;
  private boolean hasLeft;

  CandidateProtocol(boolean mayCampaign) {
    // So that it keeps its calls while a switch is still starting jobs and shards.
    state = mayCampaign ? State.NEW : State.STOPPED;
  }

  State state() {
    return state;
  }

  /**
   * Returns the actions to perform, in order.
   *
   * @param isGuest whether the election has scheduled methods, but this replica has no work for it
   */
  List<Action> on(Event event, boolean mayCampaign, boolean isGuest) {
    wasCalled |= event == Event.CALL;
    boolean isJoining = state == State.IDLE || state == State.REJOINING;
    return switch (event) {
      case START -> awaitsStart() ? open(mayCampaign, isGuest) : List.of();
      case RESUME -> state == State.SUSPENDED ? open(mayCampaign, isGuest) : List.of();
      case CALL -> state == State.IDLE ? List.of(join()) : List.of();
      case LEFT -> state == State.REJOINING ? List.of(Action.REJOIN) : List.of();
      case JOINED -> isJoining ? enter(State.CAMPAIGNING) : List.of();
      case DENIED -> state == State.CAMPAIGNING ? List.of(Action.JOIN) : List.of();
      case SUSPEND -> isJoining || state == State.CAMPAIGNING ? leave(State.SUSPENDED) : List.of();
      case STOP -> leave(State.STOPPED);
    };
  }

  boolean awaitsStart() {
    return state == State.NEW || state == State.STOPPED;
  }

  private List<Action> open(boolean mayCampaign, boolean isGuest) {
    if (!mayCampaign) {
      return enter(State.STOPPED);
    }
    return isGuest && !wasCalled ? enter(State.IDLE, Action.OPEN) : List.of(Action.OPEN, join());
  }

  private Action join() {
    state = hasLeft ? State.REJOINING : State.IDLE;
    return hasLeft ? Action.AWAIT_LEFT : Action.JOIN;
  }

  private List<Action> leave(State next) {
    boolean hasCampaign = state == State.CAMPAIGNING;
    hasLeft |= hasCampaign;
    return hasCampaign ? enter(next, Action.LEAVE, Action.ANSWER) : enter(next, Action.ANSWER);
  }

  private List<Action> enter(State next, Action... actions) {
    state = next;
    return List.of(actions);
  }
}
