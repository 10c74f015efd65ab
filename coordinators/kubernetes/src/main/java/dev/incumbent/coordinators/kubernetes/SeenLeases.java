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

  /** It was read, or written, now. */
  synchronized SeenLease see(ElectionName election, LeaseView lease) {
    long nanos = System.nanoTime();
    SeenLease now =
        get(election)
            .map(it -> it.next(lease, nanos))
            .orElseGet(() -> SeenLease.first(lease, nanos));
    sights.put(election, now);
    return now;
  }

  /** The protocol is told that leaderships up to that token were overtaken. */
  synchronized void told(ElectionName election, long token) {
    get(election).ifPresent(it -> sights.put(election, it.told(token)));
  }

  /**
   * A Lease as this client saw it last.
   *
   * @param sinceNanos since when its spec is seen to be as it is, by this process's own clock
   * @param toldToken the last overtaken leadership of which the protocol was told
   * @param ourToken the last token of the record that was seen last, also if that is deleted now
   * @param foreignLease how long after {@code sinceNanos} another elector may lead; zero if none
   */
  record SeenLease(
      LeaseView lease, long sinceNanos, long toldToken, long ourToken, Duration foreignLease) {
    static SeenLease first(LeaseView lease, long nanos) {
      return new SeenLease(LeaseView.NONE, nanos, 0, 0, Duration.ZERO).next(lease, nanos);
    }

    /**
     * It is read, or written, now. An elector whose Lease is deleted leads on, and may have renewed
     * just before: its lease runs in full from the first read that finds no Lease.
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
