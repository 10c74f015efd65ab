package dev.incumbent.gameday.scenario;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.Freshness;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.gameday.observation.CoordinatorCalls;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;

/**
 * Reads and writes the game day's test key, under a given leadership.
 *
 * <p>Not thread-safe.
 */
public final class ProbeKey {
  private final Coordinator coordinator;
  private final String key;

  ProbeKey(Coordinator coordinator, String key) {
    this.coordinator = coordinator;
    this.key = key;
  }

  /**
   * The outcome of a write.
   *
   * @param failure why it was rejected or its outcome is unknown; empty if it was applied
   */
  record Outcome(Optional<FailureCode> failure, String detail) {
    boolean accepted() {
      return failure.isEmpty();
    }

    boolean stale() {
      return failure.filter(FailureCode.STALE_TOKEN::equals).isPresent();
    }
  }

  String key() {
    return key;
  }

  /** Writes the key. */
  Outcome put(FencedStore.Writer writer, String value) {
    try {
      long version =
          CoordinatorCalls.await(
              coordinator.store().put(writer, key, Bytes.utf8(value), OptionalLong.empty()));
      return new Outcome(Optional.empty(), "version " + version);
    } catch (CompletionException e) {
      IncumbentException cause = cause(e);
      return new Outcome(Optional.of(cause.failure().code()), cause.failure().message());
    }
  }

  /** Reads the key's version and value. */
  Optional<FencedStore.Stored> read() {
    return CoordinatorCalls.await(coordinator.store().get(key, Freshness.LINEARIZABLE)).value();
  }

  /** Deletes the key, and ignores a failure. */
  public void delete(FencedStore.Writer writer) {
    try {
      var _ = CoordinatorCalls.await(coordinator.store().delete(writer, key, OptionalLong.empty()));
    } catch (CompletionException _) {
      // Only one small key is left behind, and the report names it.
    }
  }

  private static IncumbentException cause(CompletionException e) {
    if (e.getCause() instanceof IncumbentException cause) {
      return cause;
    }
    throw e;
  }
}
