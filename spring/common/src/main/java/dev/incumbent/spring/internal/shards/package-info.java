/**
 * Decides how {@code @PerShard} methods and shard listeners are called. Which replica owns a shard
 * is decided in the module {@code recipes/shards}.
 *
 * <p>Start with {@code PerShardPostProcessor}, which finds each {@code PerShardMethod}. That runs a
 * call for each owned shard, catches up on new shards, and gives up failing ones. {@code
 * PerShardCallers} rejects callers that would leave out shards. {@code ShardListeners} connects
 * each listener to its group. The parent's {@code IncumbentShardsAutoConfiguration} creates, starts
 * and drains the groups.
 *
 * <p>It may use {@code leader} for skipped and hanging calls, {@code jpa} for the caller's
 * sessions, and {@code jobs} to recognize a calling job. No other feature uses it.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.spring.internal.shards;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
