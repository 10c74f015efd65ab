package dev.incumbent.core.records;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.store.Sighting;
import dev.incumbent.store.StoreCapabilities;
import dev.incumbent.store.StoredRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Clients around one storage in virtual time: each call takes 1 ms unless it is told otherwise, and
 * each client has a clock of its own origin and rate.
 */
final class StoreWorld {
  static final ElectionName ELECTION = new ElectionName("orders");
  static final long TTL_MILLIS = 2_000;
  static final LeaseTimings TIMINGS = LeaseTimings.ofTtl(Duration.ofMillis(TTL_MILLIS));
  static final Duration CALL_TIMEOUT = Duration.ofMillis(TTL_MILLIS / 4);
  static final long POLL_MILLIS = 20;
  static final long MILLI = 1_000_000;

  private final TreeMap<ElectionName, StoredRecord> records = new TreeMap<>();
  private final TreeMap<ElectionName, Optional<StoredRecord>> before = new TreeMap<>();
  private final List<StoreClient> clients = new ArrayList<>();
  private final TreeMap<Long, List<Runnable>> agenda = new TreeMap<>();
  private final Set<Long> locks = new TreeSet<>();
  private final Random random;
  private long nowNanos;
  private boolean away;
  private long notifications;
  private boolean notifies;
  private long clientEvents;
  private int eventsPerCheck = 1;
  private Optional<String> server = Optional.empty();
  private StoreCapabilities capabilities =
      new StoreCapabilities(false, Duration.ofMillis(POLL_MILLIS), Duration.ofMillis(500));
  private int takesBytes = StoreCapabilities.DEFAULT_BODY_BYTES;

  StoreWorld() {
    this(7);
  }

  StoreWorld(long seed) {
    random = new Random(seed);
  }

  Random random() {
    return random;
  }

  StoreCapabilities capabilities() {
    return capabilities;
  }

  /** Clients that come from now on are told that bodies have at most so many bytes. */
  void saysThatItTakes(int bytes) {
    capabilities =
        new StoreCapabilities(
            false, capabilities.pollEvery(), capabilities.smallestLease(), bytes, false);
  }

  /** Clients that come from now on are told that a read may show what was there long ago. */
  void saysThatReadsMayBeStale() {
    capabilities =
        new StoreCapabilities(
            false,
            capabilities.pollEvery(),
            capabilities.smallestLease(),
            capabilities.largestBodyBytes(),
            true);
  }

  /** Clients that come from now on are told that changes are notified, with that fallback poll. */
  void saysThatItPushes(long pollMillis) {
    capabilities =
        new StoreCapabilities(true, Duration.ofMillis(pollMillis), capabilities.smallestLease());
    notifies(true);
  }

  /** A check of the invariants visits every record, which is too slow for thousands of them. */
  void checksInvariantsEvery(int events) {
    eventsPerCheck = events;
  }

  boolean isInvariantCheckDue() {
    return ++clientEvents % eventsPerCheck == 0;
  }

  /** Whether notifications arrive. */
  void notifies(boolean value) {
    notifies = value;
  }

  /** From now on a longer body is a failure of the test. */
  void takes(int bytes) {
    takesBytes = bytes;
  }

  /** Nobody reaches the storage. */
  void away(boolean value) {
    away = value;
  }

  /** The liveness locks that are held. */
  Set<Long> locks() {
    return locks;
  }

  boolean isAway() {
    return away;
  }

  StoreClient client(String name) {
    return client(name, 1.0);
  }

  /** One whose clock runs at that rate. */
  StoreClient client(String name, double rate) {
    StoreClient client = new StoreClient(this, name, rate);
    clients.add(client);
    return client;
  }

  long nowNanos() {
    return nowNanos;
  }

  long nowMillis() {
    return nowNanos / MILLI;
  }

  List<StoreClient> clients() {
    return clients;
  }

  /** Lets that much time pass, 1 ms after another. */
  void run(long millis) {
    for (long i = 0; i < millis; i++) {
      nowNanos += MILLI;
      while (!agenda.isEmpty() && agenda.firstKey() <= nowNanos) {
        agenda.pollFirstEntry().getValue().forEach(Runnable::run);
      }
      clients.forEach(StoreClient::wake);
    }
  }

  void at(long nanos, Runnable action) {
    agenda.computeIfAbsent(nanos, _ -> new ArrayList<>()).add(action);
  }

  Optional<StoredRecord> stored() {
    return stored(ELECTION);
  }

  Optional<StoredRecord> stored(ElectionName election) {
    return Optional.ofNullable(records.get(election));
  }

  Optional<StoredRecord> storedBefore(ElectionName election) {
    return before.getOrDefault(election, Optional.empty());
  }

  List<ElectionName> names() {
    return List.copyOf(records.keySet());
  }

  RecordState record() {
    return stored()
        .map(it -> RecordState.decode(ELECTION, it.body()))
        .orElseGet(() -> RecordState.none(ELECTION));
  }

  ElectionView view() {
    return record().view().orElseThrow(() -> new AssertionError("there is no record"));
  }

  /** Which server answers; empty as long as the storage does not tell. */
  Optional<String> server() {
    return server;
  }

  /** From now on it is that one. */
  void servedBy(String name) {
    server = Optional.of(name);
  }

  /** Puts the record to what it once was, or away. */
  void put(Optional<StoredRecord> record) {
    put(ELECTION, record);
  }

  void put(ElectionName election, Optional<StoredRecord> record) {
    before.put(election, stored(election));
    record.ifPresentOrElse(it -> records.put(election, it), () -> records.remove(election));
  }

  boolean set(StoreAction.CompareAndSet action) {
    int length = action.next().body().length();
    if (length > takesBytes) {
      throw new AssertionError("a body of " + length + " bytes: the storage takes " + takesBytes);
    }
    if (action.server().isPresent() && !action.server().equals(server)) {
      return false;
    }
    Optional<StoredRecord> now = stored(action.election());
    if (now.map(StoredRecord::version).orElse(0L) != action.ifVersion()) {
      return false;
    }
    before.put(action.election(), now);
    records.put(action.election(), action.next());
    if (!action.hints().quiet()) {
      notifications++;
      notifyOf(action);
    }
    return true;
  }

  private void notifyOf(StoreAction.CompareAndSet write) {
    if (!notifies) {
      return;
    }
    Optional<Sighting> written = Optional.of(new Sighting(Optional.of(write.next()), server));
    for (StoreClient client : clients) {
      boolean carries = client.wire().watched().contains(write.election());
      StoreEvent event = new StoreEvent.Changed(write.election(), written.filter(_ -> carries));
      at(nowNanos + MILLI, () -> client.on(event));
    }
  }

  /** The number of writes that were not quiet. */
  long notifications() {
    return notifications;
  }

  void push(StoreEvent event) {
    if (notifies) {
      clients.forEach(client -> at(nowNanos + MILLI, () -> client.on(event)));
    }
  }
}
