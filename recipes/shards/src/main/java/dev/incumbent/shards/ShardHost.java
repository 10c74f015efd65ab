package dev.incumbent.shards;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.AsyncLeaderTask;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.Elections;
import dev.incumbent.election.HealthConfig;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Observation;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Everything that a member's decisions need from outside: a clock, a loop, a log and the elections.
 * {@link LiveShardHost} provides the real ones, and the simulation virtual ones.
 *
 * <p>Threads: safe for use by any thread. Tasks and steps run one at a time, on the loop.
 */
interface ShardHost {
  /** What a candidacy is for, which decides its options. */
  enum Role {
    /** Takes a member's slot, only if it is vacant. */
    SLOT,
    /** Waits behind the holder of a slot, in order to end its lease if it dies. */
    SLOT_CLEANUP,
    SHARD,
    /** Waits behind the holder of a shard, in order to end its lease and claim its fences. */
    SHARD_CLEANUP
  }

  /** The monotonic clock. */
  long nanos();

  /** Sets what runs after each task. Tasks that are due together can share one step. */
  void onStep(Runnable step);

  void later(long nanos, Runnable task);

  default void run(Runnable task) {
    later(0, task);
  }

  /** Runs the task when the stage has completed, normally or not. */
  default void after(CompletionStage<?> stage, Runnable task) {
    var _ = stage.whenComplete((_, _) -> run(task));
  }

  /** Later tasks are dropped. Candidacies that are closing still do. */
  void stop();

  void log(Level level, String message);

  void log(Level level, String message, Throwable failure);

  /** Reads one page of at most {@link ShardRoster#PAGE} elections, linearizably. */
  CompletableFuture<Elections.Page> list(String prefix, String after);

  /** Reads those of the elections that exist, each linearizably. */
  CompletableFuture<List<Elections.Listed>> find(List<String> elections);

  /** Observes 1 to {@link ShardRoster#PAGE} elections. {@code changed} runs on any thread. */
  Observation observe(List<String> elections, Runnable changed);

  /**
   * Joins an election with the options of the role.
   *
   * @param metadata used only for {@link Role#SLOT}
   * @throws dev.incumbent.error.UnavailableException if the client is closed
   */
  Candidacy campaign(Role role, String election, Bytes metadata, AsyncLeaderTask task);

  /**
   * Closes the candidacy without blocking. Completes when its work has returned or is abandoned.
   */
  CompletionStage<Void> close(Candidacy candidacy);

  /**
   * Runs the action under the leadership, after its work, its stop signal and its last call. Failed
   * work gets that signal too. The action may block. Its stage counts as a part of the work: the
   * release waits for it within the drain timeout, and the candidacy neither finishes nor leads
   * again before it has completed.
   */
  void afterLastCall(Leadership leadership, Supplier<CompletionStage<?>> action);

  /** The application's health check. The campaigns of this host do not run it. */
  default Optional<HealthConfig> findHealthConfig() {
    return Optional.empty();
  }

  boolean isClosed();

  /** Whether the coordinator is a store, where only a waiting candidate ends a dead lease. */
  boolean isStore();

  /** Whether a waiting candidate can detect that a holder's process has died (L-1). */
  boolean hasFastFailover();

  /** The least time between two periodic reads; 0 unless the store bills requests. */
  long minPollNanos();
}
