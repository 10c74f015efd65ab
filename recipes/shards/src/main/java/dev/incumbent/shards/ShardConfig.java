package dev.incumbent.shards;

import dev.incumbent.election.CandidateName;
import dev.incumbent.election.internal.ElectionKind;
import java.time.Duration;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The validated settings of one member: see {@link Shards.Builder}.
 *
 * @param member unique, because a hand-over names its successor
 */
record ShardConfig(
    String group,
    int count,
    OptionalInt previousCount,
    String member,
    String address,
    int maxMoves,
    Duration initialDelay,
    Duration drainTimeout,
    Duration rebalanceDelay,
    Optional<AsyncShardWork> onOpen,
    Optional<AsyncShardWork> onClose,
    BooleanSupplier inTransaction) {
  private static final String CLEANUP = " cleanup";
  private static final Pattern COUNTED = Pattern.compile(".*#[0-9a-f]{8}-([0-9]{1,5})");

  /** The name carries the count, because an election's history keeps nothing else of a holder. */
  static String memberName(String name, int random, int count) {
    return name + "#" + HexFormat.of().toHexDigits(random) + "-" + count;
  }

  /** The name of this member's candidates that end dead leases, and never work. */
  String cleanupName() {
    return member + CLEANUP;
  }

  static boolean isCleanup(CandidateName candidate) {
    return candidate.value().endsWith(CLEANUP);
  }

  /**
   * Also true for a name without a count: if that member has another, a key could have two owners.
   */
  boolean mayHaveOtherCount(CandidateName candidate) {
    Matcher name = COUNTED.matcher(candidate.value());
    return name.matches() ? Integer.parseInt(name.group(1)) != count : !isCleanup(candidate);
  }

  MemberReport report(MemberReport.State state, BitSet serving, BitSet opening) {
    BitSet shards = (BitSet) serving.clone();
    shards.or(opening);
    return new MemberReport(
        member, count, state, shards, onOpen.map(_ -> opening), rebalanceDelay, address);
  }

  String shardPrefix() {
    return ElectionKind.shardPrefix(group);
  }

  String shardElection(int shard) {
    return shardPrefix() + shard;
  }

  String slotPrefix() {
    return ElectionKind.slotPrefix(group);
  }

  /** Why this member cannot join beside {@code other}. */
  String countConflict(MemberReport other) {
    return "Member %s divides '%s' into %s shards, but this member into %s."
        .formatted(other.member(), group, other.count(), count);
  }

  boolean expects(MemberReport other) {
    return previousCount.equals(OptionalInt.of(other.count()));
  }
}
