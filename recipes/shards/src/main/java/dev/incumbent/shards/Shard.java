package dev.incumbent.shards;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.election.internal.ElectionKind;
import dev.incumbent.election.internal.ElectionKind.ShardName;
import dev.incumbent.election.internal.lineage.LeadershipFrame;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One shard, for as long as this member owns it.
 *
 * @param number 0 to the shard count minus 1
 * @param leadership of the shard's election, with its fencing token
 */
public record Shard(int number, Leadership leadership) {
  /**
   * The shard under which the calling thread works: in a shard's work or hook, in {@link
   * Shards#call}, or in a {@code @PerShard} method.
   *
   * @throws IllegalStateException if there is none
   */
  public static Shard current() {
    Leadership leadership = LeadershipFrame.findBeyondLocks().orElse(null);
    Optional<ShardName> name =
        Optional.ofNullable(leadership)
            .flatMap(it -> ElectionKind.of(it.election()).findShardName())
            .filter(it -> !it.isSlot());
    if (leadership == null || name.isEmpty()) {
      throw new IllegalStateException(
          "This thread does not work for a shard. Use Shard.current() in Shards.call(), or in a"
              + " @PerShard method that is called from outside its own bean.");
    }
    return new Shard(name.get().number(), leadership);
  }

  /** Set when the shard is being handed over or was lost. The work must then return. */
  public StopSignal stopSignal() {
    return leadership.stopSignal();
  }

  /** Starts the application's code. Whatever it throws fails the stage. */
  CompletionStage<?> begin(AsyncShardWork work) {
    try {
      return Objects.requireNonNull(work.begin(this), "the stage of the shard's work");
    } catch (Throwable t) {
      return CompletableFuture.failedStage(t);
    }
  }

  boolean isServing() {
    return stopSignal().cause().isEmpty();
  }
}
