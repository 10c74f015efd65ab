package dev.incumbent.coordinators.kubernetes;

import dev.incumbent.election.ElectionName;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The last observed state of the {@value #MAX} most recently used Leases. Observation of an evicted
 * Lease starts over.
 *
 * <p>Threads: thread-safe.
 */
final class SeenLeases {
  private static final int MAX = 20_000;

  private final Map<ElectionName, SeenLease> sights =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<ElectionName, SeenLease> eldest) {
          return size() > MAX;
        }
      };

  synchronized Optional<SeenLease> get(ElectionName election) {
    return Optional.ofNullable(sights.get(election));
  }

  /** Records the state of a Lease that was just read or written. */
  synchronized SeenLease see(ElectionName election, LeaseView lease) {
    long nanos = System.nanoTime();
    SeenLease now =
        get(election)
            .map(it -> it.next(lease, nanos))
            .orElseGet(() -> SeenLease.first(lease, nanos));
    sights.put(election, now);
    return now;
  }

  /** Records that the protocol was notified of the takeover of leaderships up to this token. */
  synchronized void told(ElectionName election, long token) {
    get(election).ifPresent(it -> sights.put(election, it.told(token)));
  }

  /**
   * A Lease as this client last observed it.
   *
   * @param sinceNanos when the current spec was first observed, on this process's clock
   * @param toldToken the last token whose takeover was reported to the protocol
   * @param ourToken the last token of the last observed record, even if it has since been deleted
   * @param foreignLease how long after {@code sinceNanos} another elector may lead; zero if none
   */
  record SeenLease(
      LeaseView lease, long sinceNanos, long toldToken, long ourToken, Duration foreignLease) {
    static SeenLease first(LeaseView lease, long nanos) {
      return new SeenLease(LeaseView.NONE, nanos, 0, 0, Duration.ZERO).next(lease, nanos);
    }

    /**
     * Applies a new observation. An elector whose Lease is deleted continues to lead and may have
     * just renewed, so its full lease duration counts from the first read that finds no Lease.
     */
    SeenLease next(LeaseView now, long nanos) {
      boolean isSame = lease.uid().equals(now.uid()) && lease.spec().equals(now.spec());
      Duration foreign = now.isHeldByAnother() ? now.duration() : Duration.ZERO;
      return new SeenLease(
          now,
          isSame ? sinceNanos : nanos,
          toldToken,
          now.version() == 0 ? ourToken : now.token(),
          now.exists() ? foreign : foreignLease);
    }

    SeenLease told(long token) {
      return new SeenLease(lease, sinceNanos, token, ourToken, foreignLease);
    }

    /** The last token of a record that was deleted before another elector took the Lease; or 0. */
    long displacedToken() {
      return lease.version() == 0 && lease.isHeldByAnother() ? ourToken : 0;
    }

    /**
     * Whether another elector leads: this process saw it renew less than its lease duration ago.
     * The elector's own timestamps are ignored.
     */
    boolean isLedByAnother(long nanos) {
      return !foreignLease.isZero() && nanos - sinceNanos < foreignLease.toNanos();
    }
  }
}
