package dev.incumbent.shards;

import dev.incumbent.shards.MemberReport.State;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Holds back the moves from a healthy member to one that it has not seen for long enough (H-2).
 *
 * <p>The receiver applies the same rule, because two members start to see each other at about the
 * same time. So it does not campaign for held-back shards, which would use up the {@link ShardPace}
 * that it needs for those of a draining, failing or dead member.
 *
 * <p>Threads: for the member's loop.
 */
final class RebalanceDelay {
  private final long delayNanos;

  /** Since when this member has seen each member, including itself, without a break. */
  private final Map<String, Long> seenNanos = new HashMap<>();

  RebalanceDelay(Duration delay) {
    delayNanos = delay.toNanos();
  }

  /** Changes the assignment, so that each held-back shard stays where it is. */
  void holdBack(int[] owners, List<MemberReport> members, long nowNanos) {
    seenNanos.keySet().retainAll(members.stream().map(MemberReport::member).toList());
    boolean[] isNew = new boolean[members.size()];
    for (int at = 0; at < isNew.length; at++) {
      long sinceNanos = seenNanos.computeIfAbsent(members.get(at).member(), it -> nowNanos);
      isNew[at] = nowNanos - sinceNanos < delayNanos;
    }
    for (int at = 0; at < isNew.length; at++) {
      int giver = at;
      if (members.get(giver).state() == State.ACTIVE) {
        // With an active member, every shard is assigned.
        members.get(giver).shards().stream()
            .filter(it -> it < owners.length && (isNew[giver] || isNew[owners[it]]))
            .filter(it -> !members.get(owners[it]).shards().get(it))
            .forEach(it -> owners[it] = giver);
      }
    }
  }

  /** This member is outside the group, so it will be new to the others. */
  void reset() {
    seenNanos.clear();
  }
}
