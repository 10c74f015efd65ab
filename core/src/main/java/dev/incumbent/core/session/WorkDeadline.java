package dev.incumbent.core.session;

import dev.incumbent.election.StopSignal.Cause;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The deadline of a leadership's promotion or drain. The earliest bound applies. Not thread-safe.
 */
final class WorkDeadline {
  private final ClientStep step;
  private final ClientTimers.Key timer;
  private final OptionalLong configuredNanos;
  private final Runnable overrun;

  /**
   * When the work counts as abandoned. Empty while nothing limits it, as while it leads. It stays
   * set after it has passed, until {@link #end}.
   */
  private OptionalLong boundNanos = OptionalLong.empty();

  /** The earliest drain bound that also applies to the work's tasks. */
  private OptionalLong taskBoundNanos = OptionalLong.empty();

  /** Whether the work has returned, and only its tasks still run. */
  private boolean awaitsTasks;

  WorkDeadline(
      ClientStep step, ClientTimers.Key timer, OptionalLong configuredNanos, Runnable overrun) {
    this.step = step;
    this.timer = timer;
    this.configuredNanos = configuredNanos;
    this.overrun = overrun;
  }

  /** Sets the deadline, unless an earlier one is set. */
  void until(long nanos) {
    boundNanos = earlier(boundNanos, nanos);
    step.timers().set(timer, boundNanos.getAsLong(), overrun);
  }

  private static OptionalLong earlier(OptionalLong bound, long nanos) {
    return bound.orElse(nanos) - nanos < 0 ? bound : OptionalLong.of(nanos);
  }

  /** Starts the drain bound for this stop cause. */
  void begin(Cause cause, Optional<RenewedLease> lease) {
    OptionalLong leaseLeft =
        lease.isPresent()
            ? OptionalLong.of(lease.get().deadlineNanos() - step.nanos())
            : OptionalLong.empty();
    OptionalLong margin = OptionalLong.of(step.settings().timings().margin().toNanos());
    CandidacySettings.drainBoundNanos(cause, configuredNanos, () -> leaseLeft, () -> margin)
        .ifPresent(nanos -> limit(cause, step.nanos() + nanos));
  }

  private void limit(Cause cause, long nanos) {
    if (CandidacySettings.boundsTasks(cause, configuredNanos)) {
      taskBoundNanos = earlier(taskBoundNanos, nanos);
      until(nanos);
    } else if (!awaitsTasks) {
      until(nanos);
    }
  }

  /** Clears a deadline that applies only to the work itself. */
  void awaitTasks() {
    awaitsTasks = true;
    end();
    taskBoundNanos.ifPresent(this::until);
  }

  boolean isSet() {
    return boundNanos.isPresent();
  }

  /** Clears the deadline. */
  void end() {
    boundNanos = OptionalLong.empty();
    step.timers().cancel(timer);
  }
}
