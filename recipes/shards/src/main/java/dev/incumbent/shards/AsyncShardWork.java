package dev.incumbent.shards;

import java.util.concurrent.CompletionStage;

/** Like {@link ShardWork}, without a thread per shard: for members that own thousands. */
@FunctionalInterface
public interface AsyncShardWork {
  /**
   * Starts the work and returns soon. After {@link Shard#stopSignal} is set, the shard is released
   * when the stage has completed.
   *
   * @throws Exception like a stage that fails: to release the shard and start again after a backoff
   */
  CompletionStage<?> begin(Shard shard) throws Exception;
}
