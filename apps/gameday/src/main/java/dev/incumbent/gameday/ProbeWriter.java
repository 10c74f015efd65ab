package dev.incumbent.gameday;

import dev.incumbent.election.ElectionView;
import dev.incumbent.election.FencedStore;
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

  /** Writes once; whether it was acknowledged. It is shown if {@code when} says something. */
  boolean once(String when) {
    ProbeWrites.Offered offered = context.offers().put(writer, "write " + ++writes);
    if (offered.accepted()) {
      context.unavailable().acknowledged();
    }
    if (!when.isEmpty()) {
      TimelineEvent.Kind kind =
          offered.accepted() ? TimelineEvent.Kind.ACCEPTED : TimelineEvent.Kind.NOTE;
      context.mark(kind, holder, "write " + when + ": " + offered.words());
    }
    return offered.accepted();
  }

  /** Writes until one is acknowledged; whether one was in time. */
  boolean untilAcknowledged(Duration atMost) throws InterruptedException {
    long start = System.nanoTime();
    while (System.nanoTime() - start < atMost.toNanos()) {
      if (once("")) {
        context.mark(TimelineEvent.Kind.ACCEPTED, holder, "first write after the fault");
        return true;
      }
      Thread.sleep(PAUSE_MILLIS);
    }
    return false;
  }
}
