package dev.incumbent.election;

import java.util.List;

/**
 * Receives the events of the observed elections, in order and without gaps. Whenever events were
 * missed, it receives a {@link #resync} instead. For only this replica's leaderships, use a {@code
 * LeadershipListener}.
 *
 * <p>Threading: called by one thread at a time, with no lock held. While a call is running, events
 * are queued up to a limit. If the limit is exceeded, the next call is a {@link #resync}.
 */
public interface ElectionObserver {
  /**
   * Receives the current state of the observed elections. It is called first, and again whenever
   * events may have been missed.
   */
  void resync(ElectionEvent.Position at, List<ElectionView> views);

  /** Receives the next event after the last position delivered. */
  void event(ElectionEvent event);

  /**
   * Called when the connection is lost or restored. No events arrive while it is lost. Afterwards,
   * either a {@link #resync} or the next events follow.
   */
  default void connected(boolean connected) {}
}
