package dev.incumbent.shards;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.shards.MemberReport.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Properties of the assignment, each over the same 3,000 seeded groups. */
class ShardAssignmentTest {
  private static final State[] HEALTHY = {
    State.ACTIVE, State.ACTIVE, State.JOINING, State.DRAINING
  };

  @Test
  void balancesWithinOneAndGivesDrainingMembersNothing() {
    forAll(
        HEALTHY,
        group -> {
          int[] loads = group.loads(group.assign());
          int[] staying = group.staying().map(it -> loads[it]).sorted().toArray();
          assertThat(IntStream.of(staying).sum()).isEqualTo(group.count);
          assertThat(staying[staying.length - 1] - staying[0]).isLessThanOrEqualTo(1);
        });
  }

  /**
   * No balanced assignment keeps more than the one that gives the extras to the largest holders.
   */
  @Test
  void movesTheFewestShards() {
    forAll(
        HEALTHY,
        group -> {
          int[] held = group.staying().map(it -> group.shards(it).cardinality()).sorted().toArray();
          int kept = 0;
          for (int i = 0; i < held.length; i++) {
            boolean hasExtra = i >= held.length - group.count % held.length;
            kept += Math.min(held[i], group.count / held.length + (hasExtra ? 1 : 0));
          }
          int[] owners = group.assign();
          assertThat(IntStream.range(0, group.count).filter(it -> group.shards(owners[it]).get(it)))
              .hasSize(kept);
        });
  }

  /** A reader may have seen the release, the grant, both or neither of each move. */
  @Test
  void isTheSameForEveryViewOfARebalanceInProgress() {
    forAll(
        State.values(),
        group -> {
          int[] owners = group.assign();
          for (int shard = 0; shard < group.count; shard++) {
            for (int member = 0; member < group.members.size(); member++) {
              if (group.random.nextBoolean() && member != owners[shard]) {
                group.shards(member).clear(shard);
              } else if (group.random.nextBoolean() && member == owners[shard]) {
                group.shards(member).set(shard);
              }
            }
          }
          assertThat(group.assign()).isEqualTo(owners);
        });
  }

  @Test
  void givesAFailingMemberNothingNewWhileAnotherIsHealthy() {
    forAll(
        State.values(),
        group -> {
          int[] owners = group.assign();
          assertThat(owners).doesNotContain(ShardAssignment.NOBODY);
          if (group.staying().anyMatch(it -> group.state(it) != State.FAILING)) {
            assertThat(IntStream.range(0, group.count))
                .allMatch(it ->
                    group.state(owners[it]) != State.FAILING || group.shards(owners[it]).get(it));
          }
        });
  }

  @Test
  void assignsNothingWhenAllDrain() {
    MemberReport last =
        new MemberReport(
            "a",
            2,
            State.DRAINING,
            BitSet.valueOf(new long[] {3}),
            Optional.empty(),
            Duration.ZERO,
            "");
    assertThat(ShardAssignment.assign(2, List.of(last))).containsOnly(ShardAssignment.NOBODY);
  }

  @Test
  void theLargestReportFitsIntoMetadata() {
    BitSet all = new BitSet();
    all.set(0, Shards.MAX_COUNT);
    String address = "http://a/ delay=1 address=" + "x".repeat(229);
    MemberReport report =
        new MemberReport(
            "a", Shards.MAX_COUNT, State.DRAINING, all, Optional.empty(), Duration.ZERO, address);
    assertThat(report.metadata(7).length()).isLessThan(CampaignConfig.MAX_METADATA_BYTES);
    assertThat(MemberReport.parse("a", report.metadata(7))).contains(report);
  }

  @Test
  void marksOpeningShardsAsFarAsTheMetadataHasRoom() {
    String address = "http://a/ opening=1:AQ address=" + "ä".repeat(112);
    Optional<String> error = Optional.of("ä".repeat(1_000));
    for (int count : new int[] {1, 64, 8_000, Shards.MAX_COUNT}) {
      BitSet all = new BitSet();
      all.set(0, count);
      BitSet opening = (BitSet) all.clone();
      opening.clear(0, count / 8);
      var report =
          new MemberReport(
              "a", count, State.DRAINING, all, Optional.of(opening), Duration.ofDays(1), address);
      Bytes metadata = report.metadata(Long.MAX_VALUE, error);

      assertThat(metadata.length()).isLessThanOrEqualTo(CampaignConfig.MAX_METADATA_BYTES);
      MemberReport read = MemberReport.parse("a", metadata).orElseThrow();
      assertThat(read.address()).isEqualTo(address);
      assertThat(read.opening().orElseThrow().nextSetBit(0)).isEqualTo(count / 8);
      assertThat(read.equals(report)).isEqualTo(count <= 8_000);
    }
    assertThat(MemberReport.parse("a", MemberReport.joining("a", 1, address).metadata(7)))
        .contains(MemberReport.joining("a", 1, address));
  }

  @Test
  void readsReportsOfLaterVersionsAndIgnoresOtherMetadata() {
    assertThat(MemberReport.parse("a", Bytes.utf8("shards=8 state=new owns=Aw zone=b address=x")))
        .contains(
            new MemberReport(
                "a",
                8,
                State.FAILING,
                BitSet.valueOf(new long[] {3}),
                Optional.empty(),
                Duration.ZERO,
                "x"));
    assertThat(MemberReport.parse("a", Bytes.EMPTY)).isEmpty();
    assertThat(MemberReport.parse("a", Bytes.utf8("shards=8 state=active owns=? address=")))
        .isEmpty();
  }

  private static void forAll(State[] states, Consumer<Group> property) {
    for (int seed = 0; seed < 3_000; seed++) {
      Group group = new Group(new Random(seed * 7_919L), states);
      try {
        if (group.staying().findAny().isPresent()) {
          property.accept(group);
        }
      } catch (AssertionError e) {
        throw new AssertionError("seed " + seed + ": " + group.members, e);
      }
    }
  }

  /** Members with uneven loads, some with none, and some shards without an owner. */
  private static final class Group {
    final Random random;
    final int count;
    final List<MemberReport> members = new ArrayList<>();

    Group(Random random, State[] states) {
      this.random = random;
      count = 1 + random.nextInt(100);
      int size = 1 + random.nextInt(9);
      for (int i = 0; i < size; i++) {
        State state = states[random.nextInt(states.length)];
        members.add(
            new MemberReport(
                "m" + i, count, state, new BitSet(), Optional.empty(), Duration.ZERO, ""));
      }
      int lowest = random.nextInt(size);
      int range = 1 + random.nextInt(size + 1);
      for (int shard = 0; shard < count; shard++) {
        int member = (lowest + random.nextInt(range)) % (size + 1);
        if (member < size) {
          shards(member).set(shard);
        }
      }
    }

    int[] assign() {
      return ShardAssignment.assign(count, members);
    }

    BitSet shards(int member) {
      return members.get(member).shards();
    }

    State state(int member) {
      return members.get(member).state();
    }

    IntStream staying() {
      return IntStream.range(0, members.size()).filter(it -> state(it) != State.DRAINING);
    }

    int[] loads(int[] owners) {
      int[] loads = new int[members.size()];
      IntStream.of(owners).forEach(it -> loads[it]++);
      return loads;
    }
  }
}
