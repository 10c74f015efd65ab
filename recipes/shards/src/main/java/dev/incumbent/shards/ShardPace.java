package dev.incumbent.shards;

import dev.incumbent.election.Candidacy;
import java.util.concurrent.TimeUnit;

/**
 * The limits on how often a member calls the coordinator.
 *
 * <p>While its lease is in jeopardy, a member takes on no more shards, and logs a warning.
 */
final class ShardPace {
  /** The least time between two reads of the slots, and between two reports. */
  static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The longest time between two steps, and between two reads unless the store bills them. */
  static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A campaign is young for this long, unless it is elected earlier. */
  static final long YOUNG_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** On a store, more young campaigns than this would delay the member's renewals. */
  static final int MAX_YOUNG = 8;

  private ShardPace() {}

  /** A finished candidacy has failed only if it lacks a permission, which is worth a long pause. */
  static long denialPauseNanos(Candidacy finished) {
    return finished.finished().toCompletableFuture().isCompletedExceptionally()
        ? TimeUnit.MINUTES.toNanos(1)
        : 0;
  }
}
