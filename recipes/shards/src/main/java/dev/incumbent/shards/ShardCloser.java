package dev.incumbent.shards;

import dev.incumbent.fencing.GrantId;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Phaser;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@code onClose} after the last call of each shard (H-6). Without that hook it does nothing.
 *
 * <p>The client waits for the work and for every {@code Leadership.call}. It does not count the
 * late calls, which threads that already have the leadership make after the stop signal, so this
 * class does.
 *
 * <p>Threads: safe for use by any thread.
 */
final class ShardCloser {
  /** The leadership whose {@code onClose} this thread runs. */
  private static final ThreadLocal<@Nullable GrantId> CLOSING = new ThreadLocal<>();

  private final ShardConfig config;
  private final ShardHost host;
  private final Runnable countFailure;

  /** The parties are the late calls, and the leadership until it closes. The last one ends it. */
  private final Map<GrantId, Phaser> lateCalls = new ConcurrentHashMap<>();

  ShardCloser(ShardConfig config, ShardHost host, Runnable countFailure) {
    this.config = config;
    this.host = host;
    this.countFailure = countFailure;
  }

  /**
   * Arranges the close. Called before {@code onOpen}, which must not run if this throws.
   *
   * @param wasOpened whether {@code onOpen} has returned; asked at the end
   */
  void register(Shard shard, BooleanSupplier wasOpened) {
    if (config.onClose().isPresent()) {
      Phaser calls = new Phaser(1);
      host.afterLastCall(
          shard.leadership(),
          () -> {
            calls.awaitAdvance(calls.arriveAndDeregister());
            lateCalls.remove(shard.leadership().grant());
            return wasOpened.getAsBoolean()
                ? close(shard)
                : CompletableFuture.completedStage(shard);
          });
      lateCalls.put(shard.leadership().grant(), calls);
    }
  }

  private CompletionStage<?> close(Shard shard) {
    CLOSING.set(shard.leadership().grant());
    CompletionStage<?> closed = shard.begin(config.onClose().orElseThrow());
    CLOSING.remove();
    return closed.whenComplete((_, failure) -> {
      String hook = "onClose of shard %s of '%s'".formatted(shard.number(), config.group());
      if (failure != null && shard.leadership().remaining().isZero()) {
        host.log(Level.INFO, hook + " failed after its lease was lost.", failure);
      } else if (failure != null) {
        countFailure.run();
        host.log(Level.ERROR, hook + " failed. What it has not stored is lost.", failure);
      }
    });
  }

  /** Runs a late call. Once {@code onClose} has begun, only its own thread may make one. */
  <T extends @Nullable Object> T callLate(
      GrantId grant, Callable<T> work, Supplier<NotOwnerException> refusal) throws Exception {
    if (config.onClose().isEmpty() || grant.equals(CLOSING.get())) {
      return work.call();
    }
    Phaser calls = lateCalls.get(grant);
    if (calls == null || calls.register() < 0) {
      throw refusal.get();
    }
    try {
      return work.call();
    } finally {
      calls.arriveAndDeregister();
    }
  }
}
