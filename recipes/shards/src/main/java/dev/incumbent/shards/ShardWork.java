package dev.incumbent.shards;

/**
 * What a member does for each shard that it owns, on one thread per shard.
 *
 * <p>If it fails three times in a row, the shard moves, and the member gets no new ones for 10 s.
 * If that recurs within 16 min, the time grows from 1 to 16 min. It starts at 1 min if the work
 * cannot start, for example without privileges, after the drain timeout plus three TTLs without an
 * owner.
 */
@FunctionalInterface
public interface ShardWork {
  /**
   * Works until {@link Shard#stopSignal} is set. If it returns earlier, the member keeps the shard
   * for {@link Shards#call}, and the thread is freed.
   *
   * @throws Exception to release the shard and start again after a backoff
   */
  void run(Shard shard) throws Exception;
}
