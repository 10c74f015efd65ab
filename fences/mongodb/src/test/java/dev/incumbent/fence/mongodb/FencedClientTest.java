package dev.incumbent.fence.mongodb;

import static com.mongodb.client.model.Filters.eq;
import static com.mongodb.client.model.Updates.set;
import static dev.incumbent.fence.mongodb.MongoScope.EFFECTS;
import static dev.incumbent.fence.mongodb.MongoScope.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.mongodb.ReadPreference;
import com.mongodb.client.ClientSession;
import com.mongodb.client.FindIterable;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Aggregates;
import com.mongodb.client.model.InsertOneModel;
import dev.incumbent.coordinators.mongodb.MongoServer;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("mongodb")
final class FencedClientTest {
  private MongoScope scope;
  private Coordinator coordinator;
  private MongoClient client;
  private MongoDatabase database;
  private MongoCollection<Document> effects;

  @BeforeEach
  void open() throws Exception {
    scope = MongoScope.create();
    scope.fence.claim(claim(1));
    MongoServer server = MongoServer.shared();
    coordinator =
        Coordinators.connect(
            server.url(server.port(), scope.database),
            ClientConfig.ofThisProcess().withTtl(Duration.ofSeconds(60)));
    client = scope.fence.client();
    database = client.withReadPreference(ReadPreference.nearest()).getDatabase(scope.database);
    effects = database.getCollection(EFFECTS).withDocumentClass(Document.class);
  }

  @AfterEach
  void close() {
    coordinator.close();
    scope.close();
  }

  private Leadership lead(String election) throws Exception {
    CompletableFuture<Leadership> led = new CompletableFuture<>();
    var _ =
        coordinator.campaign(
            CampaignConfig.of(new ElectionName(election), new CandidateName("a")).build(),
            leadership -> {
              led.complete(leadership);
              leadership.stopSignal().await();
            });
    return Await.answer(led);
  }

  private static Document effect(String name) {
    return new Document("effect", name);
  }

  private List<Runnable> writes() {
    Document insert = new Document("insert", EFFECTS).append("documents", List.of(effect("a")));
    return List.of(
        () -> effects.insertOne(effect("a")),
        () -> effects.insertMany(List.of(effect("a"), effect("a"))),
        () -> effects.bulkWrite(List.of(new InsertOneModel<>(effect("a")))),
        () -> database.runCommand(insert, ReadPreference.primary()),
        () -> effects.deleteOne(eq("effect", "a")),
        () -> effects.replaceOne(eq("effect", "a"), effect("b")),
        () -> effects.findOneAndUpdate(eq("effect", "a"), set("effect", "c")),
        () -> effects.updateMany(eq("effect", "a"), set("effect", "d")));
  }

  private List<Runnable> writesThatCannotJoin() {
    return List.of(
        () -> effects.dropIndexes(),
        () -> effects.aggregate(List.of(Aggregates.merge("copy"))).toCollection(),
        () -> database.getCollection("copy").drop(),
        () -> {
          try (ClientSession own = client.startSession()) {
            effects.insertOne(own, effect("own"));
          }
        });
  }

  private void read() {
    var unusedFirst = effects.find().first();
    var unusedSum = effects.aggregate(List.of(Aggregates.count())).first();
    long unusedCount = effects.estimatedDocumentCount();
    assertThat(database.listCollectionNames()).contains(EFFECTS);
    assertThat(database.runCommand(new Document("ping", 1))).containsKey("ok");
    assertThat(database.runCommand(new Document("count", EFFECTS))).containsKey("n");
    assertThat(database.runCommand(new Document("find", EFFECTS), ReadPreference.primary()))
        .containsKey("cursor");
  }

  @Test
  void readsAndWritesJoinTheTransaction() {
    scope.transaction(
        claim(1),
        session -> {
          writes().forEach(Runnable::run);
          effects.insertOne(session, effect("explicit"));
          read();
          assertThat(effects.countDocuments()).isEqualTo(5);
          assertThat(effects.distinct("effect", String.class)).hasSize(4);
          assertThat(effects.find().limit(2).map(Document::size).into(new ArrayList<>()))
              .hasSize(2);
          assertThat(scope.effects()).isEmpty();
        });
    assertThat(scope.effects()).containsExactlyInAnyOrder("b", "c", "d", "explicit");
  }

  @Test
  void s3_aFormerLeadersWriteWithoutTheSessionIsNotApplied() {
    assertThatThrownBy(() ->
            scope.transaction(
                claim(1),
                _ -> {
                  assertThatCode(() -> scope.fence.claim(claim(2))).doesNotThrowAnyException();
                  effects.insertOne(effect("late"));
                }))
        .isInstanceOf(StaleTokenException.class);
    assertThat(scope.effects()).isEmpty();
  }

  @Test
  void rejectsAWriteThatCannotJoinWithoutSpoilingTheTransaction() {
    scope.transaction(
        claim(1),
        _ -> {
          for (Runnable write : writesThatCannotJoin()) {
            assertThatThrownBy(write::run)
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("cannot join");
          }
          effects.insertOne(effect("joined"));
        });
    assertThat(scope.effects()).containsExactly("joined");
  }

  @Test
  void rejectsALeadersWriteOutsideATransactionUnlessItOptsOut() throws Exception {
    List<Runnable> all = new ArrayList<>(writes());
    all.addAll(writesThatCannotJoin());
    lead("any")
        .call(() -> {
          read();
          effects.createIndex(new Document("effect", 1));
          for (Runnable write : all) {
            assertThatThrownBy(write::run)
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("MongoFence.withoutFence");
          }
          assertThat(scope.effects()).isEmpty();
          return MongoFence.withoutFence(() -> {
            all.forEach(Runnable::run);
            return true;
          });
        });
    assertThat(scope.effects()).containsExactlyInAnyOrder("b", "c", "d", "own");
  }

  @Test
  void changesNothingWithoutALeadership() throws Exception {
    var _ = lead("any");
    writes().forEach(Runnable::run);
    writesThatCannotJoin().forEach(Runnable::run);
    read();
    try (ClientSession session = client.startSession()) {
      session.withTransaction(() -> effects.insertOne(session, effect("plain")));
    }
    assertThat(scope.effects()).containsExactlyInAnyOrder("b", "c", "d", "own", "plain");
    assertThat(List.of(client)).contains(client).doesNotContain(scope.client);
  }

  @Test
  void rejectsATaskOfItsOwnLeaderAndOneWhoseLeadershipHasEnded() throws Exception {
    Leadership leader = lead("tasks");
    Runnable write = () -> effects.insertOne(effect("task"));
    leader.call(() -> Lineage.carry(write)).run();

    MongoFence own = MongoFence.of(client, scope.database, "tasks");
    TokenSpace space = leader.space();
    own.create(space);
    own.claim(new Claim(space, leader.token(), leader.grant(), leader::remaining));
    MongoCollection<Document> fenced = client.getDatabase(scope.database).getCollection(EFFECTS);
    Runnable outside = leader.call(() -> Lineage.carry(() -> fenced.insertOne(effect("outside"))));
    assertThatThrownBy(outside::run)
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("Pass the leadership");
    leader
        .call(() ->
            Lineage.carry(() -> own.transaction(leader, _ -> fenced.insertOne(effect("inside")))))
        .run();

    Runnable late = leader.call(() -> Lineage.carry(write));
    leader.giveUp("the test ends it");
    assertThatThrownBy(late::run).isInstanceOf(LeadershipLostException.class);
    assertThat(scope.effects()).containsExactlyInAnyOrder("task", "inside");
    assertThat(scope.count("task")).isOne();
  }

  @Test
  void rejectsAQueryThatOutlivesItsTransaction() {
    WriterIdentity writer = WriterIdentity.of(claim(1));
    FindIterable<Document> query = scope.fence.transaction(writer, _ -> effects.find().limit(1));
    assertThat(catchThrowable(query::first)).hasMessageContaining("has ended");
    try (var cursor = scope.fence.transaction(writer, _ -> effects.find().iterator())) {
      assertThat(catchThrowable(cursor::hasNext)).hasMessageContaining("has ended");
    }
  }
}
