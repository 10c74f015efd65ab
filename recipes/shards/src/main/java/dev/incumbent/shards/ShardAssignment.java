package dev.incumbent.shards;

import dev.incumbent.shards.MemberReport.State;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Decides which member should own each shard: a pure function that every member computes itself.
 *
 * <p>The result is balanced within one, and needs the fewest moves that balance allows (H-2). It
 * does not change when any of its own moves are begun or completed. So members that have seen
 * different parts of a rebalance agree on the rest of it, and no member has to coordinate it.
 */
final class ShardAssignment {
  /** In place of a member's index: every member is draining, or there is none. */
  static final int NOBODY = -1;

  private ShardAssignment() {}

  /**
   * Assigns every shard.
   *
   * @param members in the order of their slots; a shard that several report counts for the first
   * @return for each shard, an index into {@code members}, or {@link #NOBODY}
   */
  static int[] assign(int count, List<MemberReport> members) {
    int[] owners = new int[count];
    Arrays.fill(owners, NOBODY);
    int[] held = new int[members.size()];
    for (int member = 0; member < held.length; member++) {
      BitSet shards = members.get(member).shards();
      for (int at = shards.nextSetBit(0); at >= 0 && at < count; at = shards.nextSetBit(at + 1)) {
        if (owners[at] == NOBODY) {
          owners[at] = member;
          held[member]++;
        }
      }
    }
    int[] room = quotas(count, members, held);
    // Each member keeps its lowest shards. The rest are dealt out in order.
    for (int shard = 0; shard < count; shard++) {
      if (owners[shard] != NOBODY && room[owners[shard]] > 0) {
        room[owners[shard]]--;
      } else {
        owners[shard] = NOBODY;
      }
    }
    int receiver = 0;
    for (int shard = 0; shard < count; shard++) {
      while (receiver < room.length && room[receiver] == 0) {
        receiver++;
      }
      if (owners[shard] == NOBODY && receiver < room.length) {
        owners[shard] = receiver;
        room[receiver]--;
      }
    }
    return owners;
  }

  /** The shards of other members that {@code heir} would get if any one of them were gone. */
  static BitSet inheritable(int count, List<MemberReport> members, MemberReport heir) {
    BitSet shards = new BitSet();
    for (MemberReport gone : members) {
      List<MemberReport> rest = members.stream().filter(it -> !it.equals(gone)).toList();
      int index = rest.indexOf(heir);
      if (index >= 0) {
        int[] owners = assign(count, rest);
        gone.shards().stream().filter(it -> it < count && owners[it] == index).forEach(shards::set);
      }
    }
    return shards;
  }

  /** A failing member keeps what works and receives nothing, unless all members are failing. */
  private static int[] quotas(int count, List<MemberReport> members, int[] held) {
    int[] staying =
        IntStream.range(0, held.length)
            .filter(it -> members.get(it).state() != State.DRAINING)
            .toArray();
    int[] healthy =
        IntStream.of(staying).filter(it -> members.get(it).state() != State.FAILING).toArray();
    int[] quotas = new int[held.length];
    if (healthy.length == 0) {
      divide(count, staying, held, quotas);
      return quotas;
    }
    int left = count;
    for (int member : staying) {
      if (members.get(member).state() == State.FAILING) {
        quotas[member] = Math.min(held[member], (count + staying.length - 1) / staying.length);
        left -= quotas[member];
      }
    }
    divide(left, healthy, held, quotas);
    return quotas;
  }

  /** The remainder goes first to members that already hold an extra shard, which saves a move. */
  private static void divide(int shards, int[] receivers, int[] held, int[] quotas) {
    if (receivers.length == 0) {
      return;
    }
    int share = shards / receivers.length;
    IntStream.of(receivers).forEach(it -> quotas[it] = share);
    IntStream.concat(
            IntStream.of(receivers).filter(it -> held[it] > share),
            IntStream.of(receivers).filter(it -> held[it] <= share))
        .limit(shards % receivers.length)
        .forEach(it -> quotas[it]++);
  }
}
