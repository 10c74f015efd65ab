package dev.incumbent.cli.run;

import dev.incumbent.cli.output.Output;
import dev.incumbent.election.Conditions;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * Waits beyond {@code --wait} while dead processes block the election. Over a store, only a
 * candidate that watches a full lease can end it, so callers that all give up sooner would never
 * run the command again (L-1).
 *
 * <p>Threads: blocks the calling thread.
 */
final class StalledElection {
  private static final long LOOK_MILLIS = 500;
  private static final long READ_SECONDS = 5;

  /** More than the longest lease and two turns over a store; a lock delay comes on top. */
  private static final Duration LONGEST = Duration.ofMinutes(2);

  /** A grant is in the record a moment before the command's turn starts. */
  private static final int LOOKS_AT_OWN_GRANT = 10;

  private final RunConfig config;
  private final Coordinator coordinator;
  private final Output output;

  StalledElection(RunConfig config, Coordinator coordinator, Output output) {
    this.config = config;
    this.coordinator = coordinator;
    this.output = output;
  }

  /** Returns when the wait is {@code over}, or the election is not stalled any more. */
  void outwait(BooleanSupplier over) throws InterruptedException {
    Optional<Elections.Listed> listed = find();
    if (listed.filter(Elections.Listed::stalled).isEmpty()) {
      return;
    }
    output.note(
        "'"
            + config.election()
            + "' seems blocked by a dead process: waiting beyond the limit to take over");
    long delayMillis =
        listed.get().view().conditions().lockDelay().map(Conditions.LockDelay::millis).orElse(0L);
    long endNanos = System.nanoTime() + LONGEST.plusMillis(delayMillis).toNanos();
    int looksAtOwnGrant = 0;
    while (!over.getAsBoolean() && endNanos - System.nanoTime() > 0) {
      boolean stalled = listed.filter(Elections.Listed::stalled).isPresent();
      if (!stalled && !(isOwn(listed) && ++looksAtOwnGrant <= LOOKS_AT_OWN_GRANT)) {
        return;
      }
      TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
      listed = find();
    }
  }

  private boolean isOwn(Optional<Elections.Listed> listed) {
    return listed
        .flatMap(it -> it.view().holder())
        .filter(holder -> holder.candidate().equals(config.candidate()))
        .isPresent();
  }

  /** The election; empty if it cannot be read. */
  private Optional<Elections.Listed> find() throws InterruptedException {
    if (coordinator.health().state() != CoordinatorHealth.State.AVAILABLE) {
      return Optional.empty();
    }
    try {
      return coordinator
          .elections()
          .find(config.election(), Freshness.STALE)
          .get(READ_SECONDS, TimeUnit.SECONDS)
          .value();
    } catch (ExecutionException | TimeoutException e) {
      return Optional.empty();
    }
  }
}
