package dev.incumbent.fencing;

import java.time.Duration;

/**
 * A fencing action as a step of a promotion, with its timeout and whether it is required.
 *
 * <p>The predecessors are the last leadership that reported its promotion and all later ones,
 * except those that ended cleanly. The steps run in order for each predecessor, oldest first, and
 * are interrupted at their timeout.
 *
 * @param timeout the time allowed per predecessor; 1 ms to 10 minutes
 * @param must whether the promotion fails if the action fails. Otherwise the failure is logged and
 *     the promotion continues
 */
public record FencingStep(FencingAction action, Duration timeout, boolean must) {
  /** The maximum timeout. */
  public static final Duration MAX_TIMEOUT = Duration.ofMinutes(10);

  public FencingStep {
    if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(MAX_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "timeout "
              + timeout.toMillis()
              + " ms of fencing action '"
              + action.name()
              + "' is out of range: expected 1 ms to "
              + MAX_TIMEOUT.toMinutes()
              + " minutes");
    }
  }

  /** Returns a required step: if the action fails, the promotion fails. */
  public static FencingStep must(FencingAction action, Duration timeout) {
    return new FencingStep(action, timeout, true);
  }

  /** Returns an optional step: if the action fails, the promotion continues. */
  public static FencingStep bestEffort(FencingAction action, Duration timeout) {
    return new FencingStep(action, timeout, false);
  }
}
