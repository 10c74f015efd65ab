package dev.incumbent.cli.gameday;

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

  /** Why, and what the game day exits with. */
  record Reason(String words, int exitCode) {}

  AbortSignal(Thread player) {
    this.player = player;
  }

  synchronized void abort(String words, int exitCode) {
    if (reason == null && !over) {
      reason = new Reason(words, exitCode);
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
