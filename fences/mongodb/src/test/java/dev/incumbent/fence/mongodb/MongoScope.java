package dev.incumbent.fence.mongodb;

import static com.mongodb.client.model.Filters.eq;
import static com.mongodb.client.model.Updates.inc;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import dev.incumbent.coordinators.mongodb.MongoServer;
import dev.incumbent.election.ElectionName;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.kit.fence.FenceUnderTest;
import dev.incumbent.kit.fence.FenceUnderTest.PassedWrites;
import dev.incumbent.kit.fence.FenceUnderTest.Step;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.bson.Document;

/** A client and its fence, whose effects are the documents of one collection. */
final class MongoScope implements AutoCloseable {
  static final TokenSpace SPACE = new TokenSpace("cluster-1", new ElectionName("orders"));
  static final String SCOPE = "orders";
  static final String EFFECTS = "effects";

  final MongoClient client;
  final String database;
  final MongoFence fence;

  MongoScope(String url, String database) {
    this(MongoClients.create(url), database);
  }

  MongoScope(MongoClient client, String database) {
    this.client = client;
    this.database = database;
    this.fence = open();
  }

  /** Creates a fence in a new database of the shared server. */
  static MongoScope create() throws IOException {
    return create(MongoServer.shared().url());
  }

  static MongoScope create(String url) {
    MongoScope scope = new MongoScope(url, MongoServer.newDatabase());
    scope.client.getDatabase(scope.database).createCollection(EFFECTS);
    scope.client.getDatabase(scope.database).createCollection(FenceDocuments.COLLECTION);
    scope.fence.create(SPACE);
    return scope;
  }

  static Claim claim(long token) {
    return claim(token, Duration.ofSeconds(50));
  }

  /** The default is below the 60 s after which the server itself aborts a transaction. */
  static Claim claim(long token, Duration remaining) {
    return new Claim(SPACE, new FencingToken(token), new GrantId(1, token), () -> remaining);
  }

  static <T> Future<T> start(Callable<T> task) {
    FutureTask<T> future = new FutureTask<>(task);
    Thread thread = new Thread(future);
    thread.setDaemon(true);
    thread.start();
    return future;
  }

  MongoFence open() {
    return MongoFence.of(client, database, SCOPE);
  }

  MongoCollection<Document> collection(String name) {
    return client.getDatabase(database).getCollection(name);
  }

  FenceUnderTest underTest() {
    return FenceUnderTest.of(SPACE, this::open, this::write, this::effects)
        .endsStaleLeaderships((leader, effect, callback) ->
            fence.transaction(
                leader,
                session -> {
                  callback.run();
                  insert(session, effect);
                  return true;
                }))
        .endsLeadershipsOnlyByItsOwnCheck()
        .writesLastCheckpoints((leader, effect, _) ->
            fence.transaction(
                WriterIdentity.of(leader),
                session -> {
                  insert(session, effect);
                  return true;
                }))
        .waitsForSlowWrites(this::writeSlowly)
        .misconfiguredBy(() -> MongoFence.of(client, database, "missing"))
        .halfWrites(PassedWrites.ENDED, this::beginWrite)
        .pausesClaims(this::claimInSteps)
        .splitWrites(this::checkThenWrite)
        .obstructedBy(this::lockHead)
        .losesWriteReplies(this::writeLosingReply, this::count)
        .losesClaimReplies(LossyFence::new)
        .lostBy(() -> collection(FenceDocuments.COLLECTION).deleteOne(eq("_id", SCOPE)))
        .clearedBy(() -> collection(EFFECTS).deleteMany(new Document()))
        .patience(Duration.ofSeconds(50))
        .closedBy(this::close);
  }

  void transaction(Claim writer, Consumer<ClientSession> work) {
    var _ =
        fence.transaction(
            WriterIdentity.of(writer),
            session -> {
              work.accept(session);
              return true;
            });
  }

  void insert(ClientSession session, String effect) {
    collection(EFFECTS).insertOne(session, new Document("effect", effect));
  }

  void write(Claim writer, String effect) {
    transaction(writer, session -> insert(session, effect));
  }

  Set<String> effects() {
    return collection(EFFECTS).find().map(it -> it.getString("effect")).into(new HashSet<>());
  }

  long count(String effect) {
    return collection(EFFECTS).countDocuments(eq("effect", effect));
  }

  /** Pauses a transaction before its commit. */
  Step beginWrite(Claim writer, String effect) {
    CompletableFuture<Void> paused = new CompletableFuture<>();
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    Future<Boolean> writing =
        start(() -> {
          transaction(
              writer,
              session -> {
                insert(session, effect);
                paused.complete(null);
                resumed.join();
              });
          return true;
        });
    Await.until(() -> paused.isDone() || (writing.isDone() && writing.get()));
    return () -> {
      resumed.complete(null);
      try {
        writing.get();
      } catch (ExecutionException e) {
        throw e.getCause() instanceof Exception cause ? cause : e;
      }
    };
  }

  private void claimInSteps(Claim claim, Runnable betweenSteps) throws InterruptedException {
    open()
        .claim(
            new Claim(
                claim.space(),
                claim.token(),
                claim.grant(),
                () -> {
                  betweenSteps.run();
                  return claim.remaining().get();
                }));
  }

  /** The control: the same transaction, which reads the head but changes no slot. */
  private void checkThenWrite(Claim writer, String effect) {
    try (ClientSession session = client.startSession()) {
      session.startTransaction();
      Document head = collection(FenceDocuments.COLLECTION).find(session, eq("_id", SCOPE)).first();
      if (head.getLong("token") != writer.token().value()) {
        throw new IllegalStateException("stale");
      }
      insert(session, effect);
      // Stands for some work: a write is late only if a whole claim fits in here.
      for (int i = 0; i < 10; i++) {
        var _ = collection(EFFECTS).find(session).first();
      }
      session.commitTransaction();
    }
  }

  private Step lockHead() {
    ClientSession session = client.startSession();
    session.startTransaction();
    collection(FenceDocuments.COLLECTION).updateOne(session, eq("_id", SCOPE), inc("locked", 1));
    return session::close;
  }

  private void writeSlowly(Claim writer, String effect) throws Exception {
    MongoServer server = MongoServer.shared();
    try (TcpProxy proxy = new TcpProxy(server.port());
        MongoScope slow = new MongoScope(server.url(proxy.port()), database)) {
      proxy.delayBy(Duration.ofMillis(50));
      slow.write(writer, effect);
    }
  }

  private void writeLosingReply(Claim writer, String effect) throws Exception {
    loseReply("commitTransaction", () -> count(effect) > 0, lossy -> lossy.write(writer, effect));
  }

  private interface Call {
    void run(MongoScope lossy) throws Exception;
  }

  /** Drops the reply to a request, and resets the connection once the request has been applied. */
  private void loseReply(String request, Await.Condition applied, Call call) throws Exception {
    MongoServer server = MongoServer.shared();
    try (TcpProxy proxy = new TcpProxy(server.port());
        MongoScope lossy = new MongoScope(server.url(proxy.port()), database)) {
      proxy.swallowRepliesTo(request);
      Future<Boolean> mended =
          start(() -> {
            Await.until(applied);
            proxy.mend();
            return true;
          });
      call.run(lossy);
      mended.get();
    }
  }

  private final class LossyFence implements Fence {
    @Override
    public String name() {
      return fence.name();
    }

    @Override
    public void claim(Claim claim) {
      try {
        loseReply(
            "claimedAt",
            () -> fence.findState().orElseThrow().token() == claim.token().value(),
            lossy -> lossy.fence.claim(claim));
      } catch (RuntimeException e) {
        throw e;
      } catch (Exception e) {
        throw new AssertionError(e);
      }
    }
  }

  @Override
  public void close() {
    fence.close();
    client.close();
  }
}
