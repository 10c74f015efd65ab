package dev.incumbent.gameday;

import dev.incumbent.gameday.config.AbortCause;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Aborts a scenario: keeps the first reason, and interrupts the thread that runs it.
 *
 * <p>Thread-safe.
 */
public final class AbortSignal {
  private final Thread scenarioThread;
  private @Nullable Reason reason;
  private boolean finished;

  /** The text for the report, and the cause. */
  public record Reason(String detail, AbortCause cause) {}

  AbortSignal(Thread scenarioThread) {
    this.scenarioThread = scenarioThread;
  }

  synchronized void abort(String detail, AbortCause cause) {
    if (reason == null && !finished) {
      reason = new Reason(detail, cause);
      scenarioThread.interrupt();
    }
  }

  /** Marks the scenario as finished, so that its thread is no longer interrupted. */
  synchronized void finish() {
    finished = true;
  }

  synchronized Optional<Reason> reason() {
    return Optional.ofNullable(reason);
  }
}
