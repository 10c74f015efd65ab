package dev.incumbent.spring;

import dev.incumbent.shards.Shard;
import dev.incumbent.shards.Shards;

/**
 * A bean that loads a shard's state when this replica gets the shard, and drops it before the shard
 * moves. A group can have one. It may inject the group's {@link Shards} bean.
 *
 * <p>Guarantees: <a href="{@docRoot}/guarantees.html#H-6">H-6</a>. {@link PerShard} methods and
 * {@link Shards#call} run only between the two hooks, which run under the shard's leadership. Both
 * may be {@code @Transactional}.
 *
 * <p>The application fails to start if the group is unknown or has another listener, or if a hook
 * is {@code @Async}, {@link PerShard} or {@link LeaderOnly}.
 *
 * <p>Threads: the hooks of different shards run concurrently.
 */
public interface ShardListener {
  /** Returns the {@code NAME} of {@code incumbent.shards.NAME}. Called once, at startup. */
  String group();

  /** Loads the shard's state. See {@link Shards.Builder#onOpen}. */
  void onOpen(Shard shard) throws Exception;

  /**
   * Drops the shard's state. After a lost lease it cannot store anything, so store each update
   * before you acknowledge it. See {@link Shards.Builder#onClose}.
   *
   * <p>Spring skips a {@code @Transactional} method whose transaction cannot begin, as in a
   * database outage. If the state must be dropped even then, use a {@code TransactionTemplate}
   * inside {@code try}.
   */
  void onClose(Shard shard) throws Exception;
}
