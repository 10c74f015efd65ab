package dev.incumbent.fencing;

/**
 * Isolates a former leader from the outside, for effects that no store checks by token. An action
 * might kill its process, cut its power, or close its database sessions.
 *
 * <p>Every implementation guarantees the following. It identifies the predecessor by incarnation,
 * never by name, and affects nothing that it cannot identify as that incarnation. It can be
 * repeated, even for the same predecessor. After it returns, the predecessor has no further effect,
 * within the limits that the action documents.
 *
 * <p>Threading: one call at a time per candidacy, on a thread dedicated to that candidacy, with no
 * lock held. The thread is interrupted when the step times out. An action that ignores the
 * interrupt delays only the next promotion of its own candidacy.
 */
public interface FencingAction {
  /** Returns a human-readable name, used in logs and in the reason for a failed promotion. */
  String name();

  /**
   * Fences one predecessor, or verifies that it is already fenced.
   *
   * @throws Exception if the predecessor may still have effects; the message explains why
   */
  void fence(FencingTarget target) throws Exception;
}
