package dev.incumbent.shards;

/** What a member does for each shard that it owns, on one thread per shard. */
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
