package dev.incumbent.spring;

import dev.incumbent.election.internal.LeadershipFrame;
import dev.incumbent.shards.Shards;
import dev.incumbent.spring.internal.Misuses;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Reports calls of one {@link PerShard} method from a job or a leader. Those run on one replica, so
 * the shards of the others are left out. A job fails, because its run would count as a success.
 *
 * <p>Threads: thread-safe.
 */
final class PerShardCallers {
  private static final String REMEDY =
      " Call a method without @PerShard, or let every replica call this one with @Scheduled.";

  private final String method;
  private final Shards shards;
  private final Misuses misuses;
  private final AtomicBoolean hasWarned = new AtomicBoolean();
  private final AtomicBoolean hasReported = new AtomicBoolean();

  PerShardCallers(String method, Shards shards, Misuses misuses) {
    this.method = method;
    this.shards = shards;
    this.misuses = misuses;
  }

  /**
   * Checks the calling thread's work.
   *
   * @param covered how many shards the call will run for, or has run for
   * @throws IllegalStateException if it is a job, and that is not all of them
   */
  void check(int covered) {
    Optional<String> job = ClusterJobMethod.findCurrentJob().map(it -> "Job '" + it + "'");
    String caller = job.or(this::findLeader).orElse(null);
    if (caller == null) {
      return;
    }
    if (!hasWarned.getAndSet(true)) {
      misuses.warnOnce(
          "%s calls %s, which runs only for the shards of '%s' that this replica owns.%s"
              .formatted(caller, method, shards.name(), REMEDY));
    }
    if (covered < shards.count()) {
      String message =
          "%s cannot run %s for every shard of '%s', because this replica does not own them all.%s"
              .formatted(caller, method, shards.name(), REMEDY);
      if (!hasReported.getAndSet(true)) {
        misuses.report(shards.name(), message);
      }
      if (job.isPresent()) {
        throw new IllegalStateException(message);
      }
    }
  }

  /** Not a shard of this group, whose work runs on every replica that owns one. */
  private Optional<String> findLeader() {
    return LeadershipFrame.findBeyondLocks()
        .map(it -> it.election().value())
        .filter(it -> !it.startsWith(shards.name() + "/shard/"))
        .map(it -> "The leader of '" + it + "'");
  }
}
