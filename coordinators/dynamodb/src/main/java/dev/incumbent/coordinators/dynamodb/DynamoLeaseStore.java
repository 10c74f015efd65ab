package dev.incumbent.coordinators.dynamodb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromB;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromN;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import dev.incumbent.client.store.StoredClusterId;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.BackendReport;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.store.LeaseStore;
import dev.incumbent.store.Sighting;
import dev.incumbent.store.StoreCapabilities;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.store.internal.ListedNames;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;

/**
 * Stores elections in one partition of a DynamoDB table, under these sort keys:
 *
 * <pre>
 * coordinator     cluster, home_region                     the id, from the first client
 * election/NAME   cluster, version, token, holder, body    one record per election
 * </pre>
 *
 * <p>Every record repeats the cluster id, so that a read or a replacement verifies it without a
 * second request. The id's own item is read only if that check fails or there is no record.
 *
 * <p>Each region of a global table checks conditions on its own copy, so only clients in the home
 * region may write. They reread it before their first write of each token, which includes every
 * grant, and again once per TTL. An item without a region gets that of the first candidate that
 * writes a grant.
 *
 * <p>Threads: thread-safe. A request blocks for at most nine tenths of the call timeout.
 */
final class DynamoLeaseStore implements LeaseStore {
  static final String CLUSTER_KEY = "coordinator";
  static final String ELECTIONS = "election/";

  /** One name for all servers: a consistent read has every acknowledged write of its region. */
  private static final String SERVERS = "dynamodb";

  /** Sorts after every possible suffix of a name, which has at most 255 bytes. */
  private static final String LAST = Character.toString(Character.MAX_CODE_POINT).repeat(64);

  /** Sorts after every election, also on a server that compares bounds as UTF-16. */
  private static final String END = "election0";

  private static final Duration SMALLEST_LEASE = Duration.ofSeconds(2);
  private static final String CLUSTER = "cluster";
  private static final String VERSION = "version";
  private static final String HOME = "home_region";

  private record Grant(ElectionName election, long token) {}

  private final String region;
  private final long ttlNanos;

  /** What this client has written since {@link #clearedNanos}, after a check of the region. */
  private final Set<Grant> checked = ConcurrentHashMap.newKeySet();

  private volatile long clearedNanos = System.nanoTime();

  /** The home region as last read or written. */
  private volatile Optional<String> home = Optional.empty();

  private final DynamoTable table;
  private final StoreCapabilities capabilities;
  private final StoredClusterId id =
      new StoredClusterId(
          (found, known) -> replaced("the cluster id is " + found + " instead of " + known),
          () -> replaced("all items were deleted"),
          () -> replaced("the id was just deleted"));

  /** Does not contact a server. */
  DynamoLeaseStore(DynamoAddress address, Duration callTimeout, Duration pollEvery, Duration ttl) {
    this.region = address.region();
    this.ttlNanos = ttl.toNanos();
    this.table = new DynamoTable(address, callTimeout.multipliedBy(9).dividedBy(10));
    // Writes are billed by size, so bodies are as small as the protocol allows.
    this.capabilities =
        new StoreCapabilities(
            false, pollEvery, SMALLEST_LEASE, StoreCapabilities.LEAST_BODY_BYTES, false);
  }

  @Override
  public boolean billsRequests() {
    return true;
  }

  @Override
  public StoreCapabilities capabilities() {
    return capabilities;
  }

  @Override
  public BackendReport inspect() {
    try {
      var _ = verifyClusterId();
    } catch (StoreDeniedException e) {
      // From this method, a denial would mean that the login was rejected.
      throw DynamoTable.isAboutTable(e)
          ? new RejectedException(Failure.of(FailureCode.REJECTED, e.failure().message()), e)
          : e;
    }
    return BackendReport.unknown("");
  }

  @Override
  public boolean disableSetup() {
    id.disableSetup();
    return true;
  }

  @Override
  public String clusterId() {
    return id.known().orElseGet(this::verifyClusterId);
  }

  private String verifyClusterId() {
    return id.verify(
        () -> findClusterId(CLUSTER_KEY),
        () -> table.keys(ELECTIONS, END, 1).stream().findFirst().flatMap(this::findClusterId),
        cluster -> storeId(cluster, home, Map.of()));
  }

  private boolean storeId(
      String cluster, Optional<String> owner, Map<String, AttributeValue> expected) {
    Map<String, AttributeValue> item = new HashMap<>(Map.of(CLUSTER, fromS(cluster)));
    owner.ifPresent(it -> item.put(HOME, fromS(it)));
    try {
      boolean stored = table.put(CLUSTER_KEY, item, expected);
      if (stored) {
        home = owner;
      }
      return stored;
    } catch (OutcomeUnknownException e) {
      // No record was changed, and the next call reads the id.
      throw new UnavailableException(
          table.failure(FailureCode.UNAVAILABLE, "the cluster id could not be stored"), e);
    }
  }

  private Optional<String> findClusterId(String key) {
    Optional<Map<String, AttributeValue>> item = inKnownTable(() -> table.get(key));
    if (item.isPresent() && key.equals(CLUSTER_KEY)) {
      home = item.filter(it -> it.containsKey(HOME)).map(it -> field(it, HOME, AttributeValue::s));
    }
    return item.map(it -> field(it, CLUSTER, AttributeValue::s));
  }

  /** Reads the id's item, and rejects the write of a record unless this is the home region. */
  private void requireHome(ElectionName election, StoredRecord next) {
    String cluster = verifyClusterId();
    if (home.isEmpty()
        && isCandidatesGrant(election, next)
        && !storeId(
            cluster,
            Optional.of(region),
            Map.of(CLUSTER, fromS(cluster), HOME, DynamoTable.ABSENT))) {
      var _ = verifyClusterId();
    }
    String owner = home.orElse(region);
    if (!owner.equals(region)) {
      checked.clear();
      String message =
          ("the elections belong to region %1$s, and this client's copy in %2$s would elect a"
                  + " second leader. Set region=%1$s in the URI. If that region is lost, change"
                  + " home_region as docs/coordinators/dynamodb.md describes")
              .formatted(owner, region);
      throw new StoreDeniedException(table.failure(FailureCode.UNAVAILABLE, message).message());
    }
  }

  /**
   * An operator's command can run in any region. Its writes keep the token, except for doctor's.
   */
  private boolean isCandidatesGrant(ElectionName election, StoredRecord next) {
    return !next.holder().isEmpty()
        && !election.value().equals("incumbent-doctor")
        && read(election).map(StoredRecord::token).orElse(0L) < next.token();
  }

  /** Reports a table that existed before as deleted, rather than as not yet created. */
  private <T> T inKnownTable(Supplier<T> call) {
    try {
      return call.get();
    } catch (UnavailableException e) {
      if (id.known().isPresent() && e.getCause() instanceof ResourceNotFoundException) {
        throw replaced("the table was deleted");
      }
      throw e;
    }
  }

  @Override
  public Optional<StoredRecord> read(ElectionName election) {
    String cluster = clusterId();
    Optional<StoredRecord> found =
        inKnownTable(() -> table.get(ELECTIONS + election.value())).map(it -> decode(it, cluster));
    if (found.isEmpty()) {
      var _ = verifyClusterId();
    }
    return found;
  }

  StoredRecord decode(Map<String, AttributeValue> item, String cluster) {
    String found = field(item, CLUSTER, AttributeValue::s);
    if (!found.equals(cluster)) {
      throw replaced("a record has the cluster id " + found + " instead of " + cluster);
    }
    return new StoredRecord(
        field(item, VERSION, it -> Long.valueOf(it.n())),
        field(item, "token", it -> Long.valueOf(it.n())),
        item.containsKey("holder") ? field(item, "holder", AttributeValue::s) : "",
        item.containsKey("body")
            ? Bytes.copyOf(field(item, "body", AttributeValue::b).asByteArray())
            : Bytes.EMPTY);
  }

  private <T> T field(
      Map<String, AttributeValue> item, String name, Function<AttributeValue, @Nullable T> type) {
    try {
      return Optional.ofNullable(item.get(name)).map(type).orElseThrow();
    } catch (NoSuchElementException | NumberFormatException _) {
      String key = item.getOrDefault(DynamoTable.SORT_KEY, fromS("")).s();
      String why = "item '%s' has no valid '%s': delete it, or choose another prefix";
      throw new StoreDeniedException(
          table.failure(FailureCode.UNAVAILABLE, why.formatted(key, name)).message());
    }
  }

  @Override
  public Sighting sight(ElectionName election) {
    return new Sighting(read(election), Optional.of(SERVERS));
  }

  @Override
  public boolean compareAndSet(ElectionName election, long ifVersion, StoredRecord next) {
    if (System.nanoTime() - clearedNanos >= ttlNanos) {
      checked.clear();
      clearedNanos = System.nanoTime();
    }
    Grant grant = new Grant(election, next.token());
    boolean checks = ifVersion == 0 || !checked.contains(grant);
    if (checks) {
      requireHome(election, next);
    }
    AttributeValue cluster = fromS(clusterId());
    Map<String, AttributeValue> item = new HashMap<>();
    item.put(CLUSTER, cluster);
    item.put(VERSION, number(next.version()));
    item.put("token", number(next.token()));
    // Some compatible servers reject empty values.
    if (!next.holder().isEmpty()) {
      item.put("holder", fromS(next.holder()));
    }
    if (!next.body().equals(Bytes.EMPTY)) {
      item.put("body", fromB(SdkBytes.fromByteArray(next.body().toArray())));
    }
    Map<String, AttributeValue> expected =
        ifVersion == 0 ? Map.of() : Map.of(CLUSTER, cluster, VERSION, number(ifVersion));
    boolean written = inKnownTable(() -> table.put(ELECTIONS + election.value(), item, expected));
    if (!written && ifVersion != 0) {
      var _ = verifyClusterId();
    } else if (written && checks) {
      checked.add(grant);
    }
    return written;
  }

  /** DynamoDB's numbers have 38 decimal digits, so 64 bits are exact. */
  private static AttributeValue number(long value) {
    return fromN(Long.toString(value));
  }

  @Override
  public boolean compareAndSet(
      ElectionName election, long ifVersion, StoredRecord next, Optional<String> server) {
    return server.filter(it -> !it.equals(SERVERS)).isEmpty()
        && compareAndSet(election, ifVersion, next);
  }

  @Override
  public List<ElectionName> list(String prefix, String after, int limit) {
    return ListedNames.page(after, limit, (last, wanted) -> keys(prefix, last, wanted));
  }

  private List<String> keys(String prefix, String after, int limit) {
    if (isBefore(prefix + LAST, after)) {
      return List.of();
    }
    String from = isBefore(after, prefix) ? prefix : after;
    String to = prefix.isEmpty() ? END : ELECTIONS + prefix + LAST;
    return table.keys(ELECTIONS + from, to, limit + 1).stream()
        .map(key -> key.substring(ELECTIONS.length()))
        .filter(name -> !name.equals(after))
        .limit(limit)
        .toList();
  }

  /** Compares in DynamoDB's sort order: by unsigned UTF-8 bytes. */
  private static boolean isBefore(String one, String other) {
    return Arrays.compareUnsigned(one.getBytes(UTF_8), other.getBytes(UTF_8)) < 0;
  }

  @Override
  public void ping() {
    var _ = verifyClusterId();
  }

  @Override
  public void onChange(Consumer<ElectionName> changed) {
    // This store is polled.
  }

  @Override
  public void close() {
    table.close();
  }

  private IncumbentException replaced(String what) {
    String message =
        what
            + ", so the elections that this process was using have been replaced. Restore the"
            + " table, or restart every process and move the fences";
    return table.failure(FailureCode.LEADERSHIP_LOST, message).toException();
  }
}
