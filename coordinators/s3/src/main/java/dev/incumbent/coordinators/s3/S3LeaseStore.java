package dev.incumbent.coordinators.s3;

import dev.incumbent.client.store.StoredClusterId;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.BackendReport;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.store.LeaseStore;
import dev.incumbent.store.Sighting;
import dev.incumbent.store.StoreCapabilities;
import dev.incumbent.store.StoredRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Stores each election in one {@link S3Document}:
 *
 * <pre>
 * PREFIX/coordinator      the random cluster id, created by the first client
 * PREFIX/elections/NAME   the record, which repeats the cluster id
 * PREFIX/.incumbent-probe the scratch object of {@link S3Conditions}
 * </pre>
 *
 * <p>A write reads the record, compares its version, and replaces it with {@code If-Match}. Every
 * request is billed, so the id's object is read again only if a record is missing, or for a ping.
 *
 * <p>Each copy of a replicated bucket checks conditions on its own. So no record is written where
 * the id's object is marked as a replica, which is in every copy but the one that last wrote it. A
 * write reads that object again while it is marked, or if the record is.
 *
 * <p>Thread-safe. A call blocks for at most nine tenths of the call timeout.
 *
 * <p>The JDK keeps up to five idle HTTP connections to a host, which cannot be discarded. If they
 * go silent, each that is tried costs a timeout, until the JDK closes them, by default after 5 idle
 * seconds.
 */
final class S3LeaseStore implements LeaseStore {
  private static final Duration SMALLEST_LEASE = Duration.ofSeconds(2);
  private static final String RECORD = "incumbent-election/1";
  static final String ID = "incumbent-coordinator/1";
  private static final int MAX_OBJECT_BYTES =
      S3Document.MAX_HEADER_BYTES + StoreCapabilities.DEFAULT_BODY_BYTES;

  /** One name for all servers: a bucket keeps every acknowledged write. */
  private static final String SERVERS = "s3";

  record Found(
      String etag, S3Document document, String cluster, StoredRecord stored, boolean isReplica) {}

  private final S3Address address;
  private final String prefix;
  private final String idKey;
  private final S3ElectionKeys keys;
  private final Duration call;
  private final Duration pollEvery;
  private final S3Bucket bucket;
  private final S3Conditions conditions;
  private final StoredClusterId id;

  /**
   * Whether the id was last read from a replica: its own object, or a record if that is missing.
   */
  private volatile boolean isReplica;

  /** Does not contact the server. */
  S3LeaseStore(S3Address address, Duration callTimeout, Duration pollEvery) {
    this.address = address;
    this.prefix = (address.path().isEmpty() ? "incumbent" : address.path()) + "/";
    this.idKey = prefix + "coordinator";
    this.keys = new S3ElectionKeys(prefix + "elections/");
    this.call = callTimeout.multipliedBy(9).dividedBy(10);
    this.pollEvery = pollEvery;
    this.bucket = S3Bucket.open(address, call);
    this.conditions = new S3Conditions(bucket, prefix);
    this.id =
        new StoredClusterId(
            (found, known) -> changed(idKey, found, known),
            () -> replaced(idKey, "was deleted"),
            () -> unavailable(bucket.uriOf(idKey) + " is being created or deleted"));
  }

  @Override
  public boolean billsRequests() {
    return true;
  }

  @Override
  public StoreCapabilities capabilities() {
    return new StoreCapabilities(false, pollEvery, SMALLEST_LEASE);
  }

  @Override
  public BackendReport inspect() {
    // Use a separate client, because the losers of a race can exceed the call timeout.
    try (S3Bucket patient = S3Bucket.open(address, S3AtomicityProbe.TIMEOUT)) {
      // Also loads the SDK, which can take longer than a call on a busy host.
      var _ = patient.get(idKey, 1, () -> call.multipliedBy(2));
      BackendReport.Atomicity atomicity = new S3AtomicityProbe(patient, prefix).run();
      // A server that is not atomic can create two ids, and that error would hide the cause.
      if (atomicity.atomic().orElse(true)) {
        ping();
      }
      return BackendReport.unknown(
              "Make sure that the server syncs each write. If the bucket has versioning, every"
                  + " renewal adds a version, so expire noncurrent versions.")
          .with(atomicity);
    }
  }

  @Override
  public boolean disableSetup() {
    id.disableSetup();
    return true;
  }

  @Override
  public String clusterId() {
    return clusterId(startCall());
  }

  private String clusterId(Supplier<Duration> timeLeft) {
    return id.known().orElseGet(() -> verifyId(timeLeft));
  }

  private String verifyId(Supplier<Duration> timeLeft) {
    return id.verify(
        () -> get(idKey, timeLeft, this::parseId),
        () -> idOfRecords(timeLeft),
        cluster -> createId(cluster, timeLeft));
  }

  private String parseId(S3Bucket.Download object) {
    isReplica = object.isReplica;
    return object.parse(ID).field("cluster");
  }

  private void requireOriginal(Optional<Found> current, Supplier<Duration> timeLeft) {
    if (isReplica || current.filter(Found::isReplica).isPresent()) {
      var _ = verifyId(timeLeft);
    }
    rejectReplica();
  }

  private void rejectReplica() {
    if (isReplica) {
      throw new StoreDeniedException(
          bucket.uriOf(keys.prefix())
              + " is a replica from another bucket, so this one would elect a second leader. Use"
              + " the source bucket. If no client uses that any more, download its object "
              + idKey
              + " and upload it here");
    }
  }

  /** Replication copies only new writes, so a replica can have the records without the id. */
  private Optional<String> idOfRecords(Supplier<Duration> timeLeft) {
    Optional<Found> any =
        bucket.list(keys.prefix(), timeLeft).stream()
            .filter(it -> keys.isHashed(it.key()) || keys.nameOf(it.key()).isPresent())
            .findFirst()
            .flatMap(it -> get(it.key(), timeLeft, S3LeaseStore::parse));
    isReplica = any.filter(Found::isReplica).isPresent();
    return any.map(Found::cluster);
  }

  private boolean createId(String cluster, Supplier<Duration> timeLeft) {
    rejectReplica();
    S3Document document = S3Document.of(ID, Map.of("cluster", cluster), new byte[0]);
    try {
      return conditions.put(idKey, Optional.empty(), document, timeLeft);
    } catch (OutcomeUnknownException e) {
      throw unavailable(e.failure().message());
    }
  }

  private String requireId(String known, String key, String found) {
    if (!known.equals(found)) {
      throw changed(key, found, known);
    }
    return known;
  }

  private RuntimeException changed(String key, String found, String known) {
    return replaced(key, "has the cluster id " + found + " instead of " + known);
  }

  @Override
  public Optional<StoredRecord> read(ElectionName election) {
    return find(election, startCall()).map(Found::stored);
  }

  @Override
  public Sighting sight(ElectionName election) {
    return new Sighting(read(election), Optional.of(SERVERS));
  }

  private Optional<Found> find(ElectionName election, Supplier<Duration> timeLeft) {
    String key = keys.of(election);
    Optional<Found> found = get(key, timeLeft, S3LeaseStore::parse);
    var _ =
        found.isPresent()
            ? requireId(clusterId(timeLeft), key, found.get().cluster())
            : verifyId(timeLeft);
    return found;
  }

  static Found parse(S3Bucket.Download object) {
    S3Document document = object.parse(RECORD);
    StoredRecord stored =
        new StoredRecord(
            Long.parseLong(document.field("version")),
            Long.parseLong(document.field("token")),
            document.field("holder"),
            Bytes.copyOf(document.content()));
    return new Found(object.etag(), document, document.field("cluster"), stored, object.isReplica);
  }

  private <T> Optional<T> get(
      String key, Supplier<Duration> timeLeft, Function<S3Bucket.Download, T> parser) {
    Optional<S3Bucket.Download> object = bucket.get(key, MAX_OBJECT_BYTES, timeLeft);
    try {
      return object.map(parser);
    } catch (IllegalArgumentException e) {
      throw new StoreDeniedException(
          "%s was not written by Incumbent (%s): delete it, or choose another prefix"
              .formatted(bucket.uriOf(key), e.getMessage()));
    }
  }

  @Override
  public boolean compareAndSet(ElectionName election, long ifVersion, StoredRecord next) {
    Supplier<Duration> timeLeft = startCall();
    Optional<Found> current = find(election, timeLeft);
    if (current.map(it -> it.stored().version()).orElse(0L) != ifVersion) {
      return false;
    }
    requireOriginal(current, timeLeft);
    Map<String, String> fields =
        Map.of(
            "cluster", clusterId(timeLeft),
            "election", election.value(),
            "holder", next.holder(),
            "token", Long.toString(next.token()),
            "version", Long.toString(next.version()));
    S3Document document = S3Document.of(RECORD, fields, next.body().toArray());
    conditions.verify(timeLeft);
    if (conditions.put(keys.of(election), current.map(Found::etag), document, timeLeft)) {
      return true;
    }
    // If a proxy retries a successful PUT, the retry reports a conflict.
    try {
      return find(election, timeLeft)
          .filter(it -> document.isSameWriteAs(it.document()))
          .isPresent();
    } catch (UnavailableException e) {
      throw S3Errors.unknown(e.failure().message(), e);
    }
  }

  @Override
  public boolean compareAndSet(
      ElectionName election, long ifVersion, StoredRecord next, Optional<String> server) {
    return server.orElse(SERVERS).equals(SERVERS) && compareAndSet(election, ifVersion, next);
  }

  @Override
  public List<ElectionName> list(String namePrefix, String after, int limit) {
    Supplier<Duration> timeLeft = startCall();
    return bucket.list(keys.startOf(namePrefix), timeLeft).stream()
        .flatMap(object -> nameOf(object.key(), timeLeft).stream())
        .filter(it -> it.value().startsWith(namePrefix) && it.value().compareTo(after) > 0)
        .sorted()
        .limit(limit)
        .toList();
  }

  private Optional<ElectionName> nameOf(String key, Supplier<Duration> timeLeft) {
    return keys.isHashed(key)
        ? get(key, timeLeft, object -> new ElectionName(object.parse(RECORD).field("election")))
        : keys.nameOf(key);
  }

  /** A GET, because a listing is billed like a PUT. */
  @Override
  public void ping() {
    var _ = verifyId(startCall());
  }

  @Override
  public void onChange(Consumer<ElectionName> changed) {
    // This store is polled.
  }

  @Override
  public void close() {
    bucket.close();
  }

  /** Returns a supplier of the call's remaining time, which throws when none is left. */
  private Supplier<Duration> startCall() {
    long startNanos = System.nanoTime();
    return () -> {
      Duration left = call.minusNanos(System.nanoTime() - startNanos);
      if (left.toMillis() < 1) {
        throw unavailable(address + " did not respond within " + call.toMillis() + " ms");
      }
      return left;
    };
  }

  private IncumbentException replaced(String key, String what) {
    String message =
        "%s %s, so the elections that this process was using have been replaced. Restore the"
            + " objects, or restart every process and move the fences";
    return Failure.of(FailureCode.LEADERSHIP_LOST, message.formatted(bucket.uriOf(key), what))
        .toException();
  }

  private static IncumbentException unavailable(String message) {
    return Failure.of(FailureCode.UNAVAILABLE, message).toException();
  }
}
