package dev.incumbent.gameday.scenario;

import dev.incumbent.election.ElectionView;
import dev.incumbent.election.FencedStore;
import dev.incumbent.gameday.observation.TimelineEvent;
import java.time.Duration;

/** Writes a test key under a leadership, to detect when the coordinator responds. */
final class ProbeWriter {
  private static final long PAUSE_MILLIS = 20;

  private final GameDayContext context;
  private final FencedStore.Writer writer;
  private final ElectionView.Holder holder;
  private int writes;

  ProbeWriter(GameDayContext context, ElectionView.Holder holder) {
    this.context = context;
    this.holder = holder;
    this.writer = context.writer(holder);
  }

  /** Writes once; true if acknowledged. A non-empty {@code when} adds it to the timeline. */
  boolean write(String when) {
    ProbeKey.Outcome outcome = context.probes().put(writer, "write " + ++writes);
    if (outcome.accepted()) {
      context.unavailable().acknowledged();
    }
    if (!when.isEmpty()) {
      TimelineEvent.Kind kind =
          outcome.accepted() ? TimelineEvent.Kind.ACCEPTED : TimelineEvent.Kind.NOTE;
      context.mark(kind, holder, "write " + when + ": " + outcome.detail());
    }
    return outcome.accepted();
  }

  /** Retries until a write is acknowledged, and returns false on a timeout. */
  boolean writeUntilAcknowledged(Duration timeout) throws InterruptedException {
    long start = System.nanoTime();
    while (System.nanoTime() - start < timeout.toNanos()) {
      if (write("")) {
        context.mark(TimelineEvent.Kind.ACCEPTED, holder, "first write after the fault");
        return true;
      }
      Thread.sleep(PAUSE_MILLIS);
    }
    return false;
  }
}
