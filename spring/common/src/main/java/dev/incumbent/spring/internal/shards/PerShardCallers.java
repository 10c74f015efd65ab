package dev.incumbent.spring.internal.shards;

import dev.incumbent.election.internal.ElectionKind;
import dev.incumbent.election.internal.lineage.LeadershipFrame;
import dev.incumbent.internal.Misuses;
import dev.incumbent.shards.Shards;
import dev.incumbent.spring.PerShard;
import dev.incumbent.spring.internal.jobs.ClusterJobMethod;
import java.util.Optional;

/**
 * Rejects calls of one {@link PerShard} method from a job or a leader that leave out shards. Such
 * callers run on one replica, so no other replica makes the call.
 *
 * <p>Threads: thread-safe.
 */
record PerShardCallers(String method, Shards shards, Misuses misuses) {
  private static final String REMEDY =
      " Call a method without @PerShard, or let every replica call this one with @Scheduled.";

  /**
   * Checks the calling thread's work.
   *
   * @param covered how many shards the call will run for, or has run for
   * @throws IllegalStateException if it is a job or a leader, and that is not all of them
   */
  void check(int covered) {
    Optional<String> job = ClusterJobMethod.findCurrentJob().map(it -> "Job '" + it + "'");
    String caller = job.or(this::findLeader).orElse(null);
    if (caller == null) {
      return;
    }
    // Per method, because each of thousands of shards can be a caller with its own name.
    misuses.warnOncePer(
        this,
        "%s calls %s, which runs only for the shards of '%s' that this replica owns.%s"
            .formatted(caller, method, shards.name(), REMEDY));
    if (covered < shards.count()) {
      String message =
          "%s cannot run %s for every shard of '%s', because this replica does not own them all.%s"
              .formatted(caller, method, shards.name(), REMEDY);
      misuses.reportOncePer(this, shards.name(), message);
      // Another group's work runs on several replicas, which together may cover all shards.
      if (job.isPresent() || !isInShard()) {
        throw new IllegalStateException(message);
      }
    }
  }

  private static boolean isInShard() {
    return LeadershipFrame.findBeyondLocks()
        .filter(it -> ElectionKind.of(it.election()).isShard())
        .isPresent();
  }

  /** Not a shard of this group, whose work runs on every replica that owns one. */
  private Optional<String> findLeader() {
    return LeadershipFrame.findBeyondLocks()
        .map(it -> it.election().value())
        .filter(it -> !it.startsWith(ElectionKind.shardPrefix(shards.name())))
        .map(it -> "The leader of '" + it + "'");
  }
}
