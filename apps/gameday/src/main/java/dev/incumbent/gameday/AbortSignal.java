package dev.incumbent.gameday;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Aborts a scenario: keeps the first reason, and interrupts the thread that runs it.
 *
 * <p>Thread-safe.
 */
final class AbortSignal {
  private final Thread player;
  private @Nullable Reason reason;
  private boolean over;

  /** Why it was aborted: the text for the report, and the cause. */
  record Reason(String words, AbortCause cause) {}

  AbortSignal(Thread player) {
    this.player = player;
  }

  synchronized void abort(String words, AbortCause cause) {
    if (reason == null && !over) {
      reason = new Reason(words, cause);
      player.interrupt();
    }
  }

  /** The play is over: nothing is interrupted from now on. */
  synchronized void over() {
    over = true;
  }

  synchronized Optional<Reason> reason() {
    return Optional.ofNullable(reason);
  }
}
