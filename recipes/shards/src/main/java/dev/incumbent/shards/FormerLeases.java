package dev.incumbent.shards;

import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections.Listed;
import dev.incumbent.fencing.GrantId;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Follows the leaderships that members with another shard count held in a group's slots, or in its
 * shards. One that did not end cleanly can stay valid for its holder for another TTL (H-3).
 *
 * <p>Threads: for one at a time.
 */
final class FormerLeases {
  /** Ends that this member did not witness are dated by wall clocks, which can differ this much. */
  private static final long MAX_CLOCK_OFFSET_MILLIS = TimeUnit.HOURS.toMillis(1);

  private final ShardConfig config;
  private Set<GrantId> held = Set.of();
  private Set<GrantId> unclean = Set.of();
  private long ttlMillis;
  private OptionalLong noticedNanos = OptionalLong.empty();

  FormerLeases(ShardConfig config) {
    this.config = config;
  }

  /**
   * Takes in a complete listing.
   *
   * @param ownSlot this member's, if it has one; its grant dates the ends in the histories
   */
  void update(List<Listed> elections, List<ElectionView.Holder> ownSlot, long nowNanos) {
    Set<GrantId> vanished = new HashSet<>(held);
    Set<GrantId> nowHeld = new HashSet<>();
    Set<GrantId> nowUnclean = new HashSet<>();
    ownSlot.forEach(it -> ttlMillis = Math.max(ttlMillis, it.ttlMillis()));
    for (Listed listed : elections) {
      ElectionView view = listed.view();
      if (isHeld(listed)) {
        nowHeld.add(view.holder().orElseThrow().grant());
        ttlMillis = Math.max(ttlMillis, view.holder().orElseThrow().ttlMillis());
      }
      // Cleanup candidates can push the end that matters out of a short history.
      boolean isCut = view.history().stream().allMatch(it -> ShardConfig.isCleanup(it.candidate()));
      for (ElectionView.Past end : view.history()) {
        if (end.reason().clean()) {
          vanished.remove(end.grant());
        }
        boolean isOpen = !end.reason().clean() && config.mayHaveOtherCount(end.candidate());
        boolean isWitnessed = held.contains(end.grant()) || unclean.contains(end.grant());
        if ((isCut || isOpen)
            && (isWitnessed || ownSlot.stream().anyMatch(it -> isRecent(end, it)))) {
          nowUnclean.add(end.grant());
        }
      }
    }
    vanished.removeAll(nowHeld);
    if (!vanished.isEmpty() || !unclean.containsAll(nowUnclean)) {
      noticedNanos = OptionalLong.of(nowNanos);
    }
    held = nowHeld;
    unclean = nowUnclean;
  }

  private boolean isRecent(ElectionView.Past end, ElectionView.Holder ownSlot) {
    return ownSlot.grantedAtMillis() - end.endedAtMillis() < ttlMillis + MAX_CLOCK_OFFSET_MILLIS;
  }

  /** Whether the election's holder can be a member with another count. */
  boolean isHeld(Listed listed) {
    return listed
        .view()
        .holder()
        .filter(it -> config.mayHaveOtherCount(it.candidate()))
        .isPresent();
  }

  /** The longest TTL among the holders that it has seen, and this member's own. */
  long ttlNanos() {
    return TimeUnit.MILLISECONDS.toNanos(ttlMillis);
  }

  /** Whether the leases of all unclean ends had passed at the given time. */
  boolean hadPassed(long atNanos, long ttlNanos) {
    return noticedNanos.stream().allMatch(it -> atNanos - it > ttlNanos);
  }
}
