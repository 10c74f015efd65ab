package dev.incumbent.monitor.dashboard;

import dev.incumbent.election.ElectionView;
import dev.incumbent.monitor.health.ElectionHealth;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The elections in which a candidate waits for a dead leader's lease. On a store, a restarted
 * replica watches that lease for a whole TTL. The queue also lists dead candidates, which show only
 * by not taking over.
 *
 * @param since when each such state of an election was first read
 */
record LeaseWaits(Map<ElectionView, Instant> since) {
  static final LeaseWaits NONE = new LeaseWaits(Map.of());

  /** Leaves time for the turns of dead candidates that are ahead in the queue. */
  private static final int MAX_TTLS = 3;

  /** After another read. */
  LeaseWaits next(List<ElectionHealth> elections, Instant now) {
    return new LeaseWaits(
        elections.stream()
            .filter(it -> it.listed().isOverdue() && it.standbys() > 0)
            .map(ElectionHealth::view)
            .collect(Collectors.toMap(it -> it, it -> since.getOrDefault(it, now))));
  }

  /** Whether a candidate is queued, and a live one may still have to wait. */
  boolean isWaiting(ElectionHealth election, Instant now) {
    if (!election.listed().isOverdue() || election.standbys() == 0) {
      return false;
    }
    long ttlMillis = election.view().holder().orElseThrow().ttlMillis();
    return now.isBefore(since.getOrDefault(election.view(), now).plusMillis(MAX_TTLS * ttlMillis));
  }
}
