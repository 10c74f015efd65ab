package dev.incumbent.shards;

import dev.incumbent.shards.MemberReport.State;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Holds back the moves from a healthy member to one that it has not seen for long enough (H-2).
 *
 * <p>Every member applies the delay that the giver publishes, because two members start to see each
 * other at about the same time. So the receiver does not campaign for held-back shards, which would
 * use up the {@link ShardPace} that it needs for those of a draining, failing or dead member.
 *
 * <p>Threads: for the member's loop.
 */
final class RebalanceDelay {
  /** Since when this member has seen each member, including itself, without a break. */
  private final Map<String, Long> seenNanos = new HashMap<>();

  /** Changes the assignment, so that each held-back shard stays where it is. */
  void holdBack(int[] owners, List<MemberReport> members, long nowNanos) {
    seenNanos.keySet().retainAll(members.stream().map(MemberReport::member).toList());
    long[] ages =
        members.stream()
            .mapToLong(it -> nowNanos - seenNanos.computeIfAbsent(it.member(), _ -> nowNanos))
            .toArray();
    for (int at = 0; at < ages.length; at++) {
      int giver = at;
      long delayNanos = members.get(giver).delay().toNanos();
      if (members.get(giver).state() == State.ACTIVE) {
        // With an active member, every shard is assigned.
        members.get(giver).shards().stream()
            .filter(
                it -> it < owners.length && Math.min(ages[giver], ages[owners[it]]) < delayNanos)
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
