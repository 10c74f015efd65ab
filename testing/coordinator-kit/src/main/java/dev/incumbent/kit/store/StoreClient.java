package dev.incumbent.kit.store;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.IncumbentException;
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
 * One client of a store, asked as the protocol asks it (which may be answered later), and on a
 * thread of its own, so that a store that never answers fails a check and does not hang it.
 *
 * <p>Threads: thread-safe.
 */
final class StoreClient implements AutoCloseable {
  /** Only these two mean something to the protocol. */
  record Kept(long version, Bytes body) {
    static Kept of(StoredRecord record) {
      return new Kept(record.version(), record.body());
    }
  }

  private final LeaseStore store;
  private final Duration within;

  StoreClient(LeaseStore store, Duration within) {
    this.store = store;
    this.within = within;
  }

  /** The store itself, for what blocks nobody. */
  LeaseStore store() {
    return store;
  }

  Sighting sight(ElectionName election) {
    return ask("a read", () -> store.sightLater(election));
  }

  Optional<Kept> read(ElectionName election) {
    return sight(election).stored().map(Kept::of);
  }

  /** The version that it has; 0 if there is no record. */
  long version(ElectionName election) {
    return read(election).map(Kept::version).orElse(0L);
  }

  boolean set(ElectionName election, long ifVersion, StoredRecord next) {
    return set(election, ifVersion, next, Optional.empty());
  }

  boolean set(ElectionName election, long ifVersion, StoredRecord next, Optional<String> server) {
    return ask("a write", () -> store.compareAndSetLater(election, ifVersion, next, server));
  }

  String id() {
    return call("the store's id", store::clusterId);
  }

  List<String> names(String prefix, String after, int limit) {
    return call("a list", () -> store.list(prefix, after, limit)).stream()
        .map(ElectionName::value)
        .toList();
  }

  /** Those of these liveness locks that are held. */
  Set<Long> probe(Set<Long> keys) {
    return call("a probe", () -> store.livenessLocks().orElseThrow().probe(keys)).held();
  }

  private <T> T ask(String what, Callable<? extends CompletionStage<T>> call) {
    return new Patience(within).answer(what, call(what, call));
  }

  private <T> T call(String what, Callable<? extends T> call) {
    return new Patience(within).answer(what, Patience.begin(call));
  }

  /** Waits until it holds; a call that fails meanwhile is tried again. */
  void until(String what, BooleanSupplier holds) {
    Queue<IncumbentException> last = new ArrayDeque<>();
    BooleanSupplier tried =
        () -> {
          try {
            return holds.getAsBoolean();
          } catch (IncumbentException e) {
            last.clear();
            last.add(e);
            return false;
          }
        };
    if (!new Patience(within).sees(tried)) {
      AssertionError never = new AssertionError("condition not met within " + within + ": " + what);
      last.forEach(never::initCause);
      throw never;
    }
  }

  @Override
  public void close() {
    boolean unused =
        call(
            "the call to close()",
            () -> {
              store.close();
              return true;
            });
  }
}
