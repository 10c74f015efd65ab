package dev.incumbent.kit.store;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.kit.coordinator.Patience;
import dev.incumbent.store.LeaseStore;
import dev.incumbent.store.Sighting;
import dev.incumbent.store.StoredRecord;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * One client of a store. It uses the asynchronous methods, as the protocol does, and makes each
 * call on a separate thread, so that an unresponsive store fails a check instead of hanging it.
 *
 * <p>Threads: thread-safe.
 */
final class StoreClient implements AutoCloseable {
  /** The two fields of a record that the protocol depends on. */
  record Contents(long version, Bytes body) {
    static Contents of(StoredRecord record) {
      return new Contents(record.version(), record.body());
    }
  }

  private final LeaseStore store;
  private final Duration within;

  StoreClient(LeaseStore store, Duration within) {
    this.store = store;
    this.within = within;
  }

  /** Returns the underlying store, for calls that do not block. */
  LeaseStore store() {
    return store;
  }

  Sighting sight(ElectionName election) {
    return request("a read", () -> store.sightLater(election));
  }

  Optional<Contents> read(ElectionName election) {
    return sight(election).stored().map(Contents::of);
  }

  boolean isDeniedOrPresent(ElectionName election) {
    try {
      return read(election).isPresent();
    } catch (IncumbentException e) {
      return e instanceof StoreDeniedException;
    }
  }

  /** Returns the record's version, or 0 if there is no record. */
  long version(ElectionName election) {
    return read(election).map(Contents::version).orElse(0L);
  }

  boolean set(ElectionName election, long ifVersion, StoredRecord next) {
    return set(election, ifVersion, next, Optional.empty());
  }

  boolean set(ElectionName election, long ifVersion, StoredRecord next, Optional<String> server) {
    return request("a write", () -> store.compareAndSetLater(election, ifVersion, next, server));
  }

  String id() {
    return call("the store's id", store::clusterId);
  }

  List<String> names(String prefix, String after, int limit) {
    return call("a list", () -> store.list(prefix, after, limit)).stream()
        .map(ElectionName::value)
        .toList();
  }

  List<String> held(String prefix, String after, int limit, boolean locksOnly) {
    return call("a list", () -> store.listHeld(prefix, after, limit, locksOnly)).stream()
        .map(ElectionName::value)
        .toList();
  }

  /** Returns the keys whose liveness locks are held. */
  Set<Long> probe(Set<Long> keys) {
    return call("a probe", () -> store.livenessLocks().orElseThrow().probe(keys)).held();
  }

  private <T> T request(String what, Callable<? extends CompletionStage<T>> call) {
    return new Patience(within).answer(what, call(what, call));
  }

  private <T> T call(String what, Callable<? extends T> call) {
    return new Patience(within).answer(what, Patience.begin(call));
  }

  /** Waits until the condition holds, retrying if a call to the store fails. */
  void until(String what, BooleanSupplier condition) {
    Queue<IncumbentException> lastFailure = new ArrayDeque<>();
    BooleanSupplier attempt =
        () -> {
          try {
            return condition.getAsBoolean();
          } catch (IncumbentException e) {
            lastFailure.clear();
            lastFailure.add(e);
            return false;
          }
        };
    if (!new Patience(within).sees(attempt)) {
      AssertionError timeout =
          new AssertionError("condition not met within " + within + ": " + what);
      lastFailure.forEach(timeout::initCause);
      throw timeout;
    }
  }

  @Override
  public void close() {
    boolean _ =
        call(
            "the call to close()",
            () -> {
              store.close();
              return true;
            });
  }
}
