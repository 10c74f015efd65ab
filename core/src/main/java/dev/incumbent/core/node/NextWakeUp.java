package dev.incumbent.core.node;

import java.util.List;
import java.util.OptionalLong;

/** The one time at which the host must be woken, if nothing happens before. */
final class NextWakeUp {
  private final HostState state;
  private final HostActionList actions;
  private OptionalLong asked = OptionalLong.empty();

  NextWakeUp(HostState state, HostActionList actions) {
    this.state = state;
    this.actions = actions;
  }

  /** The time asked for has come. */
  void woken() {
    asked = OptionalLong.empty();
  }

  /**
   * Asks for the earliest of these times, unless that is what was asked for last, or the time asked
   * for has come and the host is about to be woken anyway.
   */
  void at(List<OptionalLong> times) {
    long now = state.now();
    long left = Long.MAX_VALUE;
    for (OptionalLong time : times) {
      if (time.isPresent()) {
        left = Math.min(left, Math.max(time.getAsLong() - now, 0));
      }
    }
    boolean underWay = left == 0 && asked.isPresent() && asked.getAsLong() - now <= 0;
    boolean asBefore = asked.isPresent() && asked.getAsLong() == now + left;
    if (left < Long.MAX_VALUE && !underWay && !asBefore) {
      asked = OptionalLong.of(now + left);
      actions.add(new HostAction.WakeAt(now + left));
    }
  }
}
