package dev.incumbent.election.internal;

import dev.incumbent.election.BackendReport;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Observation;
import dev.incumbent.election.WorkProblem;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What the recipes and tools need from a coordinator beyond its public interface. The default
 * methods describe a third-party coordinator, which has none of these features.
 *
 * <p>Thread-safe.
 */
public interface CoordinatorWiring {
  /** Returns the coordinator's wiring, also through an application's decorator. Never blocks. */
  static CoordinatorWiring of(Coordinator coordinator) {
    return Objects.requireNonNull(coordinator, "coordinator")
        .unwrap(CoordinatorWiring.class)
        .orElse(_ -> coordinator.elections());
  }

  /**
   * Reserves the session in which candidacies with this TTL campaign. Never blocks.
   *
   * @throws IllegalArgumentException if this client would ignore that TTL
   * @throws dev.incumbent.error.RejectedException for a fifth different TTL besides 10 s and 20 s
   */
  default void requireTtl(Duration longerTtl) {
    throw new IllegalArgumentException("This client supports only its own TTL. Remove the lease.");
  }

  /** The TTL that candidacies with this longer one ask for; empty if unknown. Never blocks. */
  default Optional<Duration> findTtl(Duration longerTtl) {
    return Optional.empty();
  }

  /**
   * Like {@link Coordinator#elections()}, but stale reads return what the session with that TTL
   * knows.
   */
  Elections electionsWithTtl(Duration longerTtl);

  /**
   * Returns the shortest interval at which periodic reads should be repeated. It is a fifth of the
   * TTL if the store bills each request, and zero otherwise. Never blocks.
   */
  default Duration minPollInterval() {
    return Duration.ZERO;
  }

  /**
   * Returns the {@link System#nanoTime} until which campaigns with this TTL wait, or have waited,
   * because the store's server had just started (S-2). A timeout should count only from then. Never
   * blocks.
   */
  default Optional<Long> findStartupEndNanos(Duration longerTtl) {
    return Optional.empty();
  }

  /** Returns whether it supports wide lock groups, as SQL stores do. Never blocks. */
  default boolean supportsWideLocks() {
    return false;
  }

  /**
   * Makes this client free the locks of dead holders in the background, until it is closed (K-6).
   * It does nothing unless the store can list its held elections. Idempotent, and never blocks.
   */
  default void sweepLocks() {}

  /**
   * Reports in this client's {@link Coordinator#health} that the job of an election is overdue.
   * Nothing is stored in the coordinator. Never blocks.
   *
   * @param why one sentence that names the job; empty when the job is no longer overdue
   */
  default void reportOverdue(ElectionName election, Optional<String> why) {}

  /**
   * Adds a source to {@link Coordinator#problems} until the result is closed.
   *
   * @param source called on each query's thread; must not block or throw
   */
  default Observation reportProblems(Supplier<List<WorkProblem>> source) {
    return () -> {};
  }

  /**
   * Logs in to the backend and reads its durability settings, for {@code incumbent doctor}. Blocks
   * for a few round trips and changes no election. For the built-in cluster, it makes no request.
   *
   * @throws dev.incumbent.error.StoreDeniedException if the backend rejects the login
   * @throws dev.incumbent.error.IncumbentException if the backend cannot be reached or used
   */
  default BackendReport inspect() {
    return BackendReport.unknown("");
  }
}
