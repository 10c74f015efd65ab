package dev.incumbent.lab;

import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.history.HistoryEvent;
import dev.incumbent.history.HistoryFile;
import dev.incumbent.lab.harness.GrantObserver;

/**
 * Records the grants and ends that the coordinator sends to an observer.
 *
 * <p>Not thread-safe.
 */
public final class CoordinatorEventRecorder implements GrantObserver.Listener {
  private final HistoryFile history;
  private long position;

  private CoordinatorEventRecorder(HistoryFile history) {
    this.history = history;
  }

  /** An observer that records to that file. */
  public static GrantObserver to(HistoryFile history) {
    return new GrantObserver(new CoordinatorEventRecorder(history));
  }

  @Override
  public void granted(String election, FencingToken token, GrantId grant, String candidate) {
    position++;
    history.add(
        new HistoryEvent.Granted(election, position, token.value(), grant.toString(), candidate));
  }

  @Override
  public void ended(String election, FencingToken token, GrantId grant, String reason) {
    long now = System.nanoTime();
    position++;
    history.add(
        new HistoryEvent.Ended(election, position, token.value(), grant.toString(), reason, now));
  }
}
