package dev.incumbent.core.machine;

import dev.incumbent.core.machine.Leaderships.LeadershipEnd;
import dev.incumbent.election.Conditions.FailedPromotion;
import dev.incumbent.election.Conditions.LockDelay;
import dev.incumbent.election.Conditions.Note;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The remaining state of an election: what delays its next grant, and its operator actions.
 *
 * @param raises the tokens of the leaderships whose end raised the floor, for as long as they count
 *     towards the limit
 * @param notes the operator actions, newest first
 * @param lastRun the completed run with the latest start time
 */
record ElectionConditions(
    boolean paused,
    Optional<LockDelay> lockDelay,
    List<Long> raises,
    Optional<FailedPromotion> failedPromotion,
    List<Note> notes,
    Optional<ElectionView.Run> lastRun) {
  static final ElectionConditions NONE =
      new ElectionConditions(
          false, Optional.empty(), List.of(), Optional.empty(), List.of(), Optional.empty());

  ElectionConditions {
    raises = List.copyOf(raises);
    notes = List.copyOf(notes);
  }

  /** Whether the election has a running delay, or a condition that an operator should see. */
  boolean isNotable() {
    return paused || lockDelay.isPresent() || !raises.isEmpty() || failedPromotion.isPresent();
  }

  /** Returns a copy that records the failed promotion and the lock delay of this end, if any. */
  ElectionConditions after(Grant grant, LeadershipEnd end, long atMillis) {
    long delay = grant.candidate().lockDelayMillis();
    ElectionConditions failed =
        end.reason() == EndReason.PROMOTION_FAILED
            ? withFailedPromotion(
                Optional.of(
                    new FailedPromotion(
                        grant.token(), grant.candidate().name(), end.detail(), atMillis)))
            : this;
    return end.clean() || delay == 0
        ? failed
        : failed.withLockDelay(Optional.of(new LockDelay(grant.token(), delay)));
  }

  ElectionConditions withPaused(boolean now) {
    return new ElectionConditions(now, lockDelay, raises, failedPromotion, notes, lastRun);
  }

  /**
   * Returns a copy with the pause and the notes of {@code seen}, which was read before a rollback.
   * Returns this if an operator has acted since, that is, if {@code seen} lacks the newest note.
   *
   * <p>{@code seen} may also lack a note that it dropped as too old. Only wall clocks can
   * distinguish that case, so they are the last resort, and never undo a pause.
   */
  ElectionConditions withOperatorActsOf(ElectionConditions seen) {
    boolean actedSince =
        !notes.isEmpty()
            && !seen.notes.contains(notes.getFirst())
            && (paused
                || notes.stream().anyMatch(seen.notes::contains)
                || seen.notes.isEmpty()
                || notes.getFirst().atMillis() >= seen.notes.getFirst().atMillis());
    return actedSince
        ? this
        : new ElectionConditions(
            seen.paused, lockDelay, raises, failedPromotion, seen.notes, lastRun);
  }

  ElectionConditions withLockDelay(Optional<LockDelay> now) {
    return new ElectionConditions(paused, now, raises, failedPromotion, notes, lastRun);
  }

  ElectionConditions withRaise(long token) {
    List<Long> more = new ArrayList<>(raises);
    more.add(token);
    return new ElectionConditions(paused, lockDelay, more, failedPromotion, notes, lastRun);
  }

  ElectionConditions withoutRaise(long token) {
    List<Long> fewer = raises.stream().filter(raise -> raise != token).toList();
    return new ElectionConditions(paused, lockDelay, fewer, failedPromotion, notes, lastRun);
  }

  ElectionConditions withFailedPromotion(Optional<FailedPromotion> now) {
    return new ElectionConditions(paused, lockDelay, raises, now, notes, lastRun);
  }

  /** Returns a copy with this run, unless the recorded run started at the same time or later. */
  ElectionConditions withRun(ElectionView.Run run) {
    boolean isLater = lastRun.stream().noneMatch(it -> it.beganAtMillis() >= run.beganAtMillis());
    return isLater
        ? new ElectionConditions(
            paused, lockDelay, raises, failedPromotion, notes, Optional.of(run))
        : this;
  }

  /** Returns a copy with only the newest {@code number} notes. */
  ElectionConditions withNotesKept(int number) {
    return new ElectionConditions(
        paused,
        lockDelay,
        raises,
        failedPromotion,
        notes.subList(0, Math.min(notes.size(), number)),
        lastRun);
  }

  /** Returns a copy with this note added, keeping only the newest {@code kept}. */
  ElectionConditions withNote(Note note, int kept) {
    List<Note> newer = new ArrayList<>();
    newer.add(note);
    newer.addAll(notes);
    return new ElectionConditions(paused, lockDelay, raises, failedPromotion, newer, lastRun)
        .withNotesKept(kept);
  }
}
