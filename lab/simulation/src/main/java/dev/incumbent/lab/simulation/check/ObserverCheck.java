package dev.incumbent.lab.simulation.check;

import dev.incumbent.election.ElectionEvent;

/** Checks I13: observers receive events in order and without gaps, or are told to resync. */
public interface ObserverCheck {
  /** An observer received the current state, as of that position. */
  void onResync(String observer, ElectionEvent.Position at);

  /** An observer received an event. */
  void onEvent(String observer, ElectionEvent event);
}
