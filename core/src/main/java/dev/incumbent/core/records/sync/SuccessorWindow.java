package dev.incumbent.core.records.sync;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.records.call.PendingWrite.Asked;
import dev.incumbent.core.records.step.RecordStep;
import java.util.OptionalLong;

/**
 * Keeps a session that has just released an election out of its successor's way. Its next write, to
 * rejoin or to close, would land between the successor's read and its grant, and cost the successor
 * another read and write. It therefore waits briefly, or until the election is taken.
 *
 * <p>This applies only if the store pushes changes. A successor that polls acts too late to
 * collide.
 */
final class SuccessorWindow {
  static final long NANOS = 100_000_000;

  private final RecordStep step;

  /**
   * Until when the session's last release defers its next write; empty before the first. It stays
   * after that time.
   */
  private OptionalLong endNanos = OptionalLong.empty();

  SuccessorWindow(RecordStep step) {
    this.step = step;
  }

  void applied(Operation operation) {
    if (operation instanceof Operation.Release && step.capabilities().pushes()) {
      endNanos = OptionalLong.of(step.nanos() + NANOS);
    }
  }

  boolean defers(Asked request, RecordState state, TakeoverOrder takeoverOrder) {
    boolean canWait = request.operation().map(Operation.Campaign.class::isInstance).orElse(true);
    return canWait && !takeoverOrder.ahead().isEmpty() && wakeAt().isPresent() && state.isOpen();
  }

  /** When the window closes; empty if it is closed. */
  OptionalLong wakeAt() {
    return endNanos.orElse(step.nanos()) - step.nanos() > 0 ? endNanos : OptionalLong.empty();
  }
}
