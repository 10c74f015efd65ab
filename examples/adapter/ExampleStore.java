package example;

import dev.incumbent.client.store.StoredClusterId;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.store.LeaseStore;
import dev.incumbent.store.StoreCapabilities;
import dev.incumbent.store.StoredRecord;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/** Holds elections in this process's memory. */
final class ExampleStore implements LeaseStore {
  private static final Map<String, Place> PLACES = new ConcurrentHashMap<>();

  /** Stands in for the real store. */
  private static final class Place {
    final ConcurrentSkipListMap<String, StoredRecord> records = new ConcurrentSkipListMap<>();
    final ConcurrentHashMap<String, String> settings = new ConcurrentHashMap<>();
  }

  private interface Call<T> {
    T run() throws IOException;
  }

  private final Place place;
  private volatile boolean createsId = true;

  /**
   * Does not connect, because an application may start before its store.
   *
   * @param callTimeout the upper bound for the client's connect and read timeouts
   */
  ExampleStore(String name, Duration callTimeout) {
    this.place = PLACES.computeIfAbsent(name, key -> new Place());
  }

  @Override
  public StoreCapabilities capabilities() {
    boolean pushes = false;
    Duration pollEvery = Duration.ofMillis(100);
    Duration smallestLease = Duration.ofSeconds(1);
    return new StoreCapabilities(pushes, pollEvery, smallestLease, 1 << 20, false);
  }

  /** Created by the first client, and stored where {@link #list} does not see it. */
  @Override
  public String clusterId() {
    return read(
        () -> {
          if (createsId) {
            place.settings.putIfAbsent("cluster-id", UUID.randomUUID().toString());
          }
          return Optional.ofNullable(place.settings.get("cluster-id"))
              .orElseThrow(StoredClusterId::missing);
        });
  }

  @Override
  public boolean disableSetup() {
    createsId = false;
    return true;
  }

  @Override
  public Optional<StoredRecord> read(ElectionName election) {
    return read(() -> Optional.ofNullable(place.records.get(election.value())));
  }

  @Override
  public boolean compareAndSet(ElectionName election, long ifVersion, StoredRecord next) {
    String key = election.value();
    if (ifVersion == 0) {
      return write(() -> place.records.putIfAbsent(key, next) == null);
    }
    Optional<StoredRecord> now = read(election);
    return now.isPresent()
        && now.get().version() == ifVersion
        && write(() -> place.records.replace(key, now.get(), next));
  }

  @Override
  public List<ElectionName> list(String prefix, String after, int limit) {
    return read(
        () ->
            place.records.tailMap(after, false).keySet().stream()
                .filter(name -> name.startsWith(prefix))
                .limit(limit)
                .map(ElectionName::new)
                .toList());
  }

  @Override
  public void onChange(Consumer<ElectionName> changed) {
    // This store is polled.
  }

  /** Closes connections and stops threads. Must be idempotent. */
  @Override
  public void close() {}

  private static <T> T read(Call<T> call) {
    try {
      return call.run();
    } catch (IOException e) {
      throw unavailable(e);
    }
  }

  private static boolean write(Call<Boolean> call) {
    try {
      return call.run();
    } catch (ConnectException e) {
      // Nothing was sent.
      throw unavailable(e);
    } catch (IOException e) {
      String message = "The outcome of the write is unknown: " + e;
      throw new OutcomeUnknownException(Failure.of(FailureCode.OUTCOME_UNKNOWN, message), e);
    }
  }

  private static UnavailableException unavailable(IOException e) {
    String message = "The store is unreachable: " + e;
    return new UnavailableException(Failure.of(FailureCode.UNAVAILABLE, message), e);
  }
}
