package dev.incumbent.shards;

/**
 * Loads or stores a shard's state: see {@link Shards.Builder#onOpen} and {@link
 * Shards.Builder#onClose}.
 *
 * <p>Threads: it runs under the shard's leadership, on a thread of its own, and may block. On that
 * thread it may {@link Shards#call} its own shard. The hooks of different shards run concurrently,
 * without a limit, and are never interrupted.
 */
@FunctionalInterface
public interface ShardHook {
  /** Runs the hook for one period in which this member owns the shard. */
  void run(Shard shard) throws Exception;
}
