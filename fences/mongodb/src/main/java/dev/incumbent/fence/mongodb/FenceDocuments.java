package dev.incumbent.fence.mongodb;

import static com.mongodb.client.model.Filters.and;
import static com.mongodb.client.model.Filters.eq;
import static com.mongodb.client.model.Filters.gte;
import static com.mongodb.client.model.Filters.lt;
import static com.mongodb.client.model.Filters.lte;
import static com.mongodb.client.model.Updates.combine;
import static com.mongodb.client.model.Updates.currentDate;
import static com.mongodb.client.model.Updates.inc;
import static com.mongodb.client.model.Updates.set;
import static com.mongodb.client.model.Updates.unset;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.mongodb.ErrorCategory;
import com.mongodb.MongoClientException;
import com.mongodb.MongoException;
import com.mongodb.MongoSecurityException;
import com.mongodb.MongoWriteException;
import com.mongodb.ReadConcern;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.ReplaceOptions;
import dev.incumbent.coordinators.mongodb.MongoConnection;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.fencing.FenceState;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.fencing.internal.RefusedLogin;
import dev.incumbent.fencing.internal.RejectedWrites;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonInvalidOperationException;
import org.bson.BsonMaxKey;
import org.bson.BsonMinKey;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/**
 * The requests for one scope's documents in {@value #COLLECTION}:
 *
 * <pre>
 * {_id: SCOPE, cluster, election, token, grant, claimedAt}   the head, which decides claims
 * {_id: {scope, session}, token, user, transactions}         one slot per session that writes
 * </pre>
 *
 * <p>Reading the head in a transaction is not enough, because a transaction conflicts only over the
 * documents that it changes. Changing the head would make a leader's threads conflict. So a
 * transaction reads the head and changes its own slot, and a claim raises the head and then deletes
 * the slots of lower tokens.
 *
 * <p>If a transaction's snapshot has the old head, its slot existed before the head was raised, so
 * the claim finds it. Either the deletion comes first and the transaction fails, or the deletion
 * waits until the transaction has ended.
 *
 * <p>Thread-safe. Requests throw the driver's exceptions.
 */
final class FenceDocuments {
  static final String COLLECTION = "incumbent_fence";

  private static final String ID = "_id";
  private static final String CLUSTER = "cluster";
  private static final String ELECTION = "election";
  private static final String TOKEN = "token";
  private static final String GRANT = "grant";
  private static final String CLAIMED_AT = "claimedAt";
  private static final String SESSION = "session";
  private static final String USER = "user";

  private final MongoConnection connection;
  private final String scope;

  FenceDocuments(MongoConnection connection, String scope) {
    this.connection = connection;
    this.scope = scope;
  }

  String scope() {
    return scope;
  }

  MongoClient client() {
    return connection.client();
  }

  private MongoCollection<BsonDocument> within(long millis) {
    return connection.collection(COLLECTION).withTimeout(millis, MILLISECONDS);
  }

  Optional<FenceState> findHead(long millis) {
    return Optional.ofNullable(within(millis).find(eq(ID, scope)).first()).map(this::decode);
  }

  /** Reads the head in the session's transaction. */
  Optional<FenceState> findHead(ClientSession session) {
    return Optional.ofNullable(
            connection.collection(COLLECTION).find(session, eq(ID, scope)).first())
        .map(this::decode);
  }

  private FenceState decode(BsonDocument head) {
    try {
      ElectionName election = new ElectionName(head.getString(ELECTION).getValue());
      return new FenceState(
          scope,
          new TokenSpace(head.getString(CLUSTER).getValue(), election),
          head.getNumber(TOKEN).longValue(),
          head.getString(GRANT).getValue(),
          head.isDateTime(CLAIMED_AT)
              ? Optional.of(Instant.ofEpochMilli(head.getDateTime(CLAIMED_AT).getValue()))
              : Optional.empty());
    } catch (BsonInvalidOperationException | IllegalArgumentException e) {
      String message =
          "the document of fence scope '%s' in %s is damaged (%s): restore it"
              .formatted(scope, COLLECTION, e.getMessage());
      throw new RejectedException(Failure.of(FailureCode.REJECTED, message), e);
    }
  }

  /** Returns false if the head exists. */
  boolean insertHead(TokenSpace space, long millis) {
    try {
      within(millis)
          .insertOne(
              new BsonDocument(ID, new BsonString(scope))
                  .append(CLUSTER, new BsonString(space.cluster()))
                  .append(ELECTION, new BsonString(space.election().value()))
                  .append(TOKEN, new BsonInt64(0))
                  .append(GRANT, new BsonString("")));
      return true;
    } catch (MongoWriteException e) {
      if (e.getError().getCategory() == ErrorCategory.DUPLICATE_KEY) {
        return false;
      }
      throw e;
    }
  }

  /** Returns false if the head is no longer {@code from}. */
  boolean raiseHead(FenceState from, TokenSpace space, long token, String grant, long millis) {
    Bson unchanged =
        and(
            eq(ID, scope),
            eq(CLUSTER, from.space().cluster()),
            eq(ELECTION, from.space().election().value()),
            eq(TOKEN, from.token()));
    Bson raised =
        combine(
            set(CLUSTER, space.cluster()),
            set(ELECTION, space.election().value()),
            set(TOKEN, token),
            set(GRANT, grant),
            grant.isEmpty() ? unset(CLAIMED_AT) : currentDate(CLAIMED_AT));
    return within(millis).updateOne(unchanged, raised).getMatchedCount() == 1;
  }

  /** Writes the session's slot, outside any transaction, so that a claim can find the session. */
  void putSlot(ClientSession session, long token, long millis) {
    BsonDocument slot =
        new BsonDocument(TOKEN, new BsonInt64(token))
            .append(USER, new BsonString(currentUser(millis)));
    within(millis)
        .replaceOne(session, eq(ID, slotKey(session)), slot, new ReplaceOptions().upsert(true));
  }

  /** Changes the session's slot in its transaction. Returns false if there is none. */
  boolean lockSlot(ClientSession session) {
    return connection
            .collection(COLLECTION)
            .updateOne(session, eq(ID, slotKey(session)), inc("transactions", 1L))
            .getMatchedCount()
        == 1;
  }

  /** Waits for every transaction that has locked one of these slots. */
  void deleteSlotsBelow(long token, long millis) {
    within(millis).deleteMany(slotsBelow(token));
  }

  /** Aborts the transactions of these slots, those of this client's own user first. */
  void killSessionsBelow(long token, long millis) {
    String self = currentUser(millis);
    BsonArray own = new BsonArray();
    BsonArray others = new BsonArray();
    for (BsonDocument slot :
        within(millis)
            .withReadConcern(ReadConcern.LOCAL)
            .find(slotsBelow(token))
            .into(new ArrayList<>())) {
      BsonDocument session = new BsonDocument("id", slot.getDocument(ID).getBinary(SESSION));
      String user = slot.getString(USER).getValue();
      if (user.isEmpty() || user.equals(self)) {
        own.add(session);
      } else {
        // Without the owner's digest, the server would report success and abort nothing.
        others.add(session.append("uid", digest(user)));
      }
    }
    for (BsonArray sessions : List.of(own, others)) {
      // An empty list would mean all sessions of this user.
      if (!sessions.isEmpty()) {
        var _ = command(new BsonDocument("killSessions", sessions), millis);
      }
    }
  }

  /** Returns {@code NAME@DATABASE}, or an empty string if there is no user or it is unknown. */
  private String currentUser(long millis) {
    BsonDocument status;
    try {
      status = command(new BsonDocument("connectionStatus", new BsonInt32(1)), millis);
    } catch (MongoClientException e) {
      // Automatic encryption does not allow this command. Its library is optional, hence the name.
      if (e.getCause() != null
          && e.getCause().getClass().getSimpleName().equals("MongoCryptException")) {
        return "";
      }
      throw e;
    }
    return status.getDocument("authInfo").getArray("authenticatedUsers").stream()
        .map(BsonValue::asDocument)
        .map(it -> it.getString(USER).getValue() + "@" + it.getString("db").getValue())
        .findFirst()
        .orElse("");
  }

  private static BsonBinary digest(String user) {
    try {
      return new BsonBinary(MessageDigest.getInstance("SHA-256").digest(user.getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }

  private BsonDocument command(BsonDocument command, long millis) {
    return client()
        .getDatabase("admin")
        .withCodecRegistry(Bson.DEFAULT_CODEC_REGISTRY)
        .withTimeout(millis, MILLISECONDS)
        .runCommand(command, BsonDocument.class);
  }

  private Bson slotsBelow(long token) {
    return and(
        gte(ID, slotKey(new BsonMinKey())), lte(ID, slotKey(new BsonMaxKey())), lt(TOKEN, token));
  }

  private BsonDocument slotKey(ClientSession session) {
    return slotKey(session.getServerSession().getIdentifier().getBinary("id"));
  }

  private BsonDocument slotKey(BsonValue session) {
    return new BsonDocument("scope", new BsonString(scope)).append(SESSION, session);
  }

  IncumbentException missing() {
    return RejectedWrites.note(
        FenceState.missing(
                scope,
                "document in " + COLLECTION,
                "create it with 'incumbent fence create' or MongoFence.create")
            .toException());
  }

  Optional<String> findDenial(MongoException e) {
    return connection.findDenial(e, COLLECTION, "find, insert, update and remove");
  }

  String describe(MongoException e) {
    return findDenial(e).orElseGet(() -> connection.describe(e));
  }

  /** Translates the failure of a request that changed nothing. */
  IncumbentException notApplied(String verb, MongoException e) {
    String message = "%s cannot be %s: %s".formatted(where(), verb, describe(e));
    return findDenial(e).isPresent()
        ? new RejectedException(
            RefusedLogin.rejection(message, e instanceof MongoSecurityException), e)
        : new UnavailableException(Failure.of(FailureCode.UNAVAILABLE, message), e);
  }

  OutcomeUnknownException unknown(String why, @Nullable Exception cause) {
    Failure failure = Failure.of(FailureCode.OUTCOME_UNKNOWN, where() + ": " + why);
    return cause == null
        ? new OutcomeUnknownException(failure)
        : new OutcomeUnknownException(failure, cause);
  }

  String where() {
    return "fence scope '" + scope + "' in " + connection.label();
  }
}
