package dev.incumbent.coordinators.mongodb;

import static com.mongodb.client.model.Filters.and;
import static com.mongodb.client.model.Filters.eq;
import static com.mongodb.client.model.Filters.exists;
import static com.mongodb.client.model.Filters.gt;
import static com.mongodb.client.model.Filters.gte;

import com.mongodb.ErrorCategory;
import com.mongodb.MongoException;
import com.mongodb.MongoSecurityException;
import com.mongodb.MongoWriteException;
import com.mongodb.ReadConcern;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Projections;
import com.mongodb.client.model.Sorts;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonInvalidOperationException;
import org.bson.BsonString;
import org.bson.Document;
import org.bson.conversions.Bson;

/**
 * Stores elections in the collection {@value #COLLECTION}:
 *
 * <pre>
 * {_id: 0, cluster}                                    the cluster id, from the first client
 * {_id: NAME, cluster, version, token, holder, body}   one record per election
 * </pre>
 *
 * <p>Every record repeats the cluster id, so that a read or a replacement verifies it without a
 * second request. The id's own document is read only if that check fails or there is no record.
 *
 * <p>Threads: thread-safe. Each request is limited by the connection's timeout.
 *
 * <p>Each client follows the collection with one change stream. Each write puts the whole record in
 * the oplog, and each linearizable read adds a no-op entry that waits for a majority.
 */
final class MongoLeaseStore implements LeaseStore {
  static final String COLLECTION = "incumbent_elections";
  static final String ID = "_id";

  private static final StoreCapabilities CAPABILITIES =
      new StoreCapabilities(true, Duration.ofSeconds(1), Duration.ofSeconds(1));

  /** One name for all members: a new primary has every majority-committed write. */
  private static final String SERVERS = "mongodb";

  /** A number, so that no query for election names (strings) matches it. */
  static final BsonInt32 CLUSTER_KEY = new BsonInt32(0);

  /** Shorter than the call timeout of the smallest lease. */
  private static final long RECONNECT_MILLIS = 200;

  private static final String CLUSTER = "cluster";
  private static final String VERSION = "version";

  private final MongoConnection connection;
  private final MongoListener listener;
  private final StoredClusterId id =
      new StoredClusterId(
          (found, known) -> replaced("has the cluster id " + found + " instead of " + known),
          () -> replaced("was dropped or emptied"),
          () -> replaced("was just dropped"));

  /** Does not contact a server. */
  MongoLeaseStore(MongoConnection connection) {
    this.connection = connection;
    this.listener = new MongoListener(connection);
  }

  @Override
  public StoreCapabilities capabilities() {
    return CAPABILITIES;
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
    return reading(() ->
        id.verify(
            () -> findClusterId(eq(ID, CLUSTER_KEY)),
            () -> findClusterId(exists(CLUSTER)),
            it -> insert(new BsonDocument(ID, CLUSTER_KEY).append(CLUSTER, new BsonString(it)))));
  }

  private Optional<String> findClusterId(Bson filter) {
    return find(filter).map(it -> it.getString(CLUSTER).getValue());
  }

  private Optional<BsonDocument> find(Bson filter) {
    return Optional.ofNullable(records().find(filter).first());
  }

  @Override
  public BackendReport inspect() {
    try {
      var _ = verifyClusterId();
    } catch (StoreDeniedException e) {
      // From this method, a denial would mean that the login was rejected.
      throw connection.isStandalone() && !(e.getCause() instanceof MongoSecurityException)
          ? new RejectedException(Failure.of(FailureCode.REJECTED, e.failure().message()), e)
          : e;
    }
    Document hello =
        reading(
            () -> connection.client().getDatabase("admin").runCommand(new Document("hello", 1)));
    String detail = "writes wait for the journals of a majority, and reads are linearizable";
    String direct = "the URI selects one member, so elections stop while another is the primary";
    BackendReport report =
        connection
            .findDirectRemedy()
            .map(remedy -> BackendReport.atRisk(direct, remedy + "."))
            .orElseGet(() -> BackendReport.durable(detail));
    return Optional.ofNullable(hello.getDate("localTime"))
        .map(it -> report.at(it.toInstant()))
        .orElse(report);
  }

  @Override
  public Optional<StoredRecord> read(ElectionName election) {
    String cluster = clusterId();
    Optional<StoredRecord> found =
        reading(() -> find(eq(ID, election.value())).map(it -> decode(it, cluster)));
    if (found.isEmpty()) {
      var _ = verifyClusterId();
    }
    return found;
  }

  StoredRecord decode(BsonDocument document, String cluster) {
    String found = document.getString(CLUSTER).getValue();
    if (!found.equals(cluster)) {
      throw replaced("has a record with the cluster id " + found + " instead of " + cluster);
    }
    return new StoredRecord(
        document.getNumber(VERSION).longValue(),
        document.getNumber("token").longValue(),
        document.getString("holder").getValue(),
        Bytes.copyOf(document.getBinary("body").getData()));
  }

  @Override
  public Sighting sight(ElectionName election) {
    return new Sighting(read(election), Optional.of(SERVERS));
  }

  @Override
  public boolean compareAndSet(ElectionName election, long ifVersion, StoredRecord next) {
    String cluster = ifVersion == 0 ? verifyClusterId() : clusterId();
    BsonDocument document =
        new BsonDocument(ID, new BsonString(election.value()))
            .append(CLUSTER, new BsonString(cluster))
            .append(VERSION, new BsonInt64(next.version()))
            .append("token", new BsonInt64(next.token()))
            .append("holder", new BsonString(next.holder()))
            .append("body", new BsonBinary(next.body().toArray()));
    Bson condition = and(eq(ID, election.value()), eq(VERSION, ifVersion), eq(CLUSTER, cluster));
    boolean written;
    try {
      written =
          ifVersion == 0
              ? insert(document)
              : records().replaceOne(condition, document).getMatchedCount() == 1;
    } catch (MongoException e) {
      requireNoDenial(e);
      String message =
          "%s: the outcome of the write to election '%s' is unknown: %s"
              .formatted(connection.label(), election, connection.describe(e));
      throw new OutcomeUnknownException(Failure.of(FailureCode.OUTCOME_UNKNOWN, message), e);
    }
    if (!written && ifVersion != 0) {
      var _ = verifyClusterId();
    }
    return written;
  }

  @Override
  public boolean compareAndSet(
      ElectionName election, long ifVersion, StoredRecord next, Optional<String> server) {
    return server.filter(it -> !it.equals(SERVERS)).isEmpty()
        && compareAndSet(election, ifVersion, next);
  }

  /** Returns false if the key exists. */
  private boolean insert(BsonDocument document) {
    try {
      records().insertOne(document);
      return true;
    } catch (MongoWriteException e) {
      if (e.getError().getCategory() == ErrorCategory.DUPLICATE_KEY) {
        return false;
      }
      throw e;
    }
  }

  @Override
  public List<ElectionName> list(String prefix, String after, int limit) {
    return ListedNames.page(after, limit, (last, wanted) -> keys(prefix, last, wanted));
  }

  private List<String> keys(String prefix, String after, int limit) {
    return reading(() ->
        records()
            .withReadConcern(ReadConcern.MAJORITY) // Linearizable reads cover one document.
            .find(and(gte(ID, prefix), gt(ID, after)))
            .projection(Projections.include(ID))
            .sort(Sorts.ascending(ID))
            .limit(limit)
            .map(it -> it.getString(ID).getValue())
            .into(new ArrayList<>())
            .stream()
            .takeWhile(name -> name.startsWith(prefix))
            .toList());
  }

  @Override
  public void ping() {
    var _ = verifyClusterId();
  }

  @Override
  public void onChange(Consumer<ElectionName> changed) {
    listener.start(changed);
  }

  @Override
  public void close() {
    listener.close();
    connection.close();
  }

  /**
   * While no server is reachable, the driver would wait out each timeout, and the client would stop
   * waiting before it learns the cause. A short attempt still makes the driver reconnect.
   */
  private MongoCollection<BsonDocument> records() {
    MongoCollection<BsonDocument> records = connection.collection(COLLECTION);
    return connection.isUnreachable()
        ? records.withTimeout(RECONNECT_MILLIS, TimeUnit.MILLISECONDS)
        : records;
  }

  private <T> T reading(Supplier<T> call) {
    try {
      return call.get();
    } catch (MongoException e) {
      requireNoDenial(e);
      throw unavailable(connection.describe(e), e);
    } catch (BsonInvalidOperationException e) {
      throw new StoreDeniedException(
          "%s: a document in %s is not an election record (%s): delete it"
              .formatted(connection.label(), COLLECTION, e.getMessage()),
          e);
    }
  }

  private void requireNoDenial(MongoException e) {
    Optional<String> denial =
        connection.findDenial(e, COLLECTION, "find, insert, update and changeStream");
    if (denial.isPresent()) {
      throw new StoreDeniedException(connection.label() + ": " + denial.get(), e);
    }
  }

  private UnavailableException unavailable(String why, Exception cause) {
    return new UnavailableException(
        Failure.of(FailureCode.UNAVAILABLE, connection.label() + ": " + why), cause);
  }

  private IncumbentException replaced(String what) {
    String message =
        "%s: the collection %s %s, so the elections that this process was using have been"
            + " replaced. Restore the collection, or restart every process and move the fences";
    return Failure.of(
            FailureCode.LEADERSHIP_LOST, message.formatted(connection.label(), COLLECTION, what))
        .toException();
  }
}
