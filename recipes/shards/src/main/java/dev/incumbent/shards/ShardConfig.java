package dev.incumbent.shards;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;

/**
 * The validated settings of one member: see {@link Shards.Builder}.
 *
 * @param member unique, because a hand-over names its successor
 * @param options with the member as their candidate
 */
record ShardConfig(
    Incumbent incumbent,
    String group,
    int count,
    OptionalInt previousCount,
    String member,
    String address,
    LeadOptions options,
    int maxMoves,
    Duration initialDelay,
    Duration drainTimeout,
    BooleanSupplier inTransaction) {

  String shardElection(int shard) {
    return group + "/shard/" + shard;
  }

  String slotPrefix() {
    return group + "/member/";
  }

  /** Why this member cannot join beside {@code other}. */
  String countConflict(MemberReport other) {
    return "Member %s divides '%s' into %d shards, but this member into %d."
        .formatted(other.member(), group, other.count(), count);
  }

  boolean expects(MemberReport other) {
    return previousCount.equals(OptionalInt.of(other.count()));
  }
}
