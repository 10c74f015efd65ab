package dev.incumbent.gameday.observation;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;

/**
 * Samples the remaining lease, as the coordinator counts it, four times a second.
 *
 * <p>Runs on its own thread until it is interrupted. Any thread can read the results.
 */
public final class LeaseSampler implements Runnable {
  /** The prefix of the timeline note that records a lock delay. */
  public static final String LOCK_DELAY = "lock delay";

  private static final long PERIOD_MILLIS = 250;

  private final Coordinator coordinator;
  private final ElectionName election;
  private final Timeline timeline;
  private final TreeMap<Long, Long> endNanosByToken = new TreeMap<>();
  private long delayedToken;

  public LeaseSampler(Coordinator coordinator, ElectionName election, Timeline timeline) {
    this.coordinator = coordinator;
    this.election = election;
    this.timeline = timeline;
  }

  @Override
  public void run() {
    try {
      while (!Thread.currentThread().isInterrupted()) {
        long requestNanos = System.nanoTime();
        sample(requestNanos);
        Thread.sleep(PERIOD_MILLIS);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void sample(long requestNanos) throws InterruptedException {
    try {
      coordinator
          .elections()
          .find(election, Freshness.LINEARIZABLE)
          .thenAccept(read -> read.value().ifPresent(listed -> update(listed, requestNanos)))
          .get();
    } catch (CompletionException | java.util.concurrent.ExecutionException _) {
      // The coordinator is unavailable, which the timeline's connection events show.
    }
  }

  private synchronized void update(Elections.Listed listed, long requestNanos) {
    Optional<ElectionView.Holder> holder = listed.view().holder();
    if (holder.isPresent() && listed.leaseLeftMillis() >= 0) {
      long end = requestNanos + listed.leaseLeftMillis() * 1_000_000;
      endNanosByToken.merge(holder.get().token().value(), end, Math::max);
    }
    listed
        .view()
        .conditions()
        .lockDelay()
        .filter(d -> d.token().value() > delayedToken)
        .ifPresent(delay -> {
          delayedToken = delay.token().value();
          timeline.add(
              TimelineEvent.Kind.NOTE,
              "",
              delayedToken,
              LOCK_DELAY + " of " + delay.millis() + " ms");
        });
  }

  /** Returns when each leadership's lease would have expired, by token. */
  public synchronized java.util.SortedMap<Long, Long> ends() {
    return new TreeMap<>(endNanosByToken);
  }
}
