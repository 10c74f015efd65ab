package dev.incumbent.cluster.engine.rpc;

import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;

/**
 * Those to whom one leadership sends its log: an entry is sent at once to as many as make a
 * majority with the leader, and a little later to the others.
 *
 * <p>An entry is committed as soon as by sending it to all, as long as the first ones answer. When
 * one does not, the next takes its place. The others get several entries in one batch, which saves
 * them, the leader and their disks most of the work; a survivor that lacks some votes for one that
 * has them all, as always.
 *
 * <p>Threads: safe for use by any thread.
 */
final class FollowerProgress {
  /** By id, so that it is the same ones as long as they answer. */
  private final ConcurrentSkipListMap<String, BooleanSupplier> byId = new ConcurrentSkipListMap<>();

  /**
   * @param keepsUp whether it answers, and has what is committed
   */
  void add(String id, BooleanSupplier keepsUp) {
    byId.put(id, keepsUp);
  }

  /** The log is no longer sent to this follower, unless it was added again since. */
  void remove(String id, BooleanSupplier keepsUp) {
    byId.remove(id, keepsUp);
  }

  /** Whether those that go before this one make a majority with the leader. */
  boolean canDoWithout(String id) {
    int missing = (byId.size() + 1) / 2;
    for (BooleanSupplier keepsUp : byId.headMap(id).values()) {
      if (missing > 0 && keepsUp.getAsBoolean()) {
        missing--;
      }
    }
    return missing == 0;
  }
}
