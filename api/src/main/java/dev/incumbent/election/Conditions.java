package dev.incumbent.election;

import dev.incumbent.fencing.FencingToken;
import dev.incumbent.session.SessionId;
import java.util.List;
import java.util.Optional;

/**
 * The conditions that block an election, what its next leader inherits, and the log of operator
 * actions.
 *
 * @param paused whether an operator has paused the election; no leader is elected until it is
 *     resumed
 * @param heldOff whether the coordinator was restored from a backup and is not granting leaderships
 *     yet
 * @param lockDelay the lock delay after the last leadership, if it is still running
 * @param raises how many raises of the token floor count towards the hourly limit
 * @param failedPromotion the most recent promotion, if it failed and none has succeeded since
 * @param inherited the former leaderships whose work may still be writing
 * @param notes the operator actions, newest first; limited to the same number as the history of
 *     leaderships
 */
public record Conditions(
    boolean paused,
    boolean heldOff,
    Optional<LockDelay> lockDelay,
    int raises,
    Optional<FailedPromotion> failedPromotion,
    Inherited inherited,
    List<Note> notes) {
  /** The maximum length of an end detail, in bytes of UTF-8. */
  public static final int MAX_DETAIL_BYTES = 255;

  /** No conditions. */
  public static final Conditions NONE =
      new Conditions(
          false, false, Optional.empty(), 0, Optional.empty(), Inherited.NOTHING, List.of());

  public Conditions {
    notes = List.copyOf(notes);
  }

  /** Returns a copy with the given notes. */
  public Conditions withNotes(List<Note> other) {
    return new Conditions(paused, heldOff, lockDelay, raises, failedPromotion, inherited, other);
  }

  /** The delay that follows the unconfirmed end of the leadership with this token. */
  public record LockDelay(FencingToken token, long millis) {}

  /**
   * A failed promotion.
   *
   * @param detail which fence or fencing action failed, and why
   * @param atMillis the wall-clock time of the coordinator node that logged it; for display only
   */
  public record FailedPromotion(
      FencingToken token, CandidateName candidate, String detail, long atMillis) {}

  /**
   * The former leaderships whose work may still be writing. The next leader claims their fences.
   *
   * @param known the predecessors that are tracked individually, oldest first; a view shows at most
   *     100
   * @param count the total number of predecessors that are tracked individually
   * @param mergedFences the fences of predecessors that are no longer tracked individually
   */
  public record Inherited(List<Predecessor> known, int count, List<String> mergedFences) {
    /** No predecessors. */
    public static final Inherited NOTHING = new Inherited(List.of(), 0, List.of());

    public Inherited {
      known = List.copyOf(known);
      mergedFences = List.copyOf(mergedFences);
    }
  }

  /** A leadership that did not end cleanly. */
  public record Predecessor(
      FencingToken token,
      SessionId session,
      CandidateName candidate,
      String incarnation,
      List<String> fences) {
    public Predecessor {
      fences = List.copyOf(fences);
    }
  }

  /**
   * A record of an operator action.
   *
   * @param atMillis the wall-clock time of the coordinator node that logged it; for display only
   * @param by the label of the operator's client
   */
  public record Note(long atMillis, String by, String what) {}
}
