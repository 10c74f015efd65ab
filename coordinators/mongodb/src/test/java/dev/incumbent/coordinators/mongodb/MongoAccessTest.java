package dev.incumbent.coordinators.mongodb;

import static dev.incumbent.coordinators.mongodb.MongoLeaseStore.COLLECTION;
import static dev.incumbent.coordinators.mongodb.MongoServer.PASSWORD;
import static dev.incumbent.coordinators.mongodb.MongoServer.privilege;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.BackendReport.Durability;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.store.LeaseStore;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.bson.Document;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Logins, privileges, unsuitable servers, and changes behind the store's back. */
@Tag("mongodb")
final class MongoAccessTest {
  private static final ElectionName ORDERS = new ElectionName("orders");
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final String database = MongoServer.newDatabase();
  private MongoServer server;
  private String url;

  @BeforeEach
  void findServer() throws Exception {
    server = MongoServer.shared();
    url = server.url(server.port(), database);
  }

  private static LeaseStore open(String url) {
    return MongoStores.open(url, TIMEOUT);
  }

  private static boolean write(LeaseStore store, long ifVersion) {
    return store.compareAndSet(
        ORDERS, ifVersion, new StoredRecord(ifVersion + 1, 1, "a", Bytes.EMPTY));
  }

  @Test
  void worksWithTheDocumentedPrivileges() {
    Document least = privilege(database, COLLECTION, "find", "insert", "update", "changeStream");
    try (LeaseStore store = open(server.urlOfNewUser(database, least))) {
      assertThat(store.inspect().durability()).isEqualTo(Durability.DURABLE);
      assertThat(write(store, 0)).isTrue();
      assertThat(store.list("", "", 10)).containsExactly(ORDERS);
      CompletableFuture<ElectionName> changed = new CompletableFuture<>();
      store.onChange(changed::complete);
      Await.until(
          () -> write(store, store.read(ORDERS).orElseThrow().version()) && changed.isDone());
    }
  }

  @Test
  void letsAReaderObserveAndNamesThePrivilegesThatItLacks() {
    try (LeaseStore root = open(url);
        LeaseStore reader =
            open(server.urlOfNewUser(database, privilege(database, COLLECTION, "find")))) {
      assertThat(write(root, 0)).isTrue();
      assertThat(reader.read(ORDERS)).isPresent();
      assertThatThrownBy(() -> write(reader, 1))
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageContaining("update and changeStream on the collection " + database);
    }
  }

  @Test
  void reportsAWrongPasswordWithoutShowingIt() {
    try (LeaseStore store = open(url.replace(PASSWORD, "mistyped"))) {
      assertThatThrownBy(store::clusterId)
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageContaining("the login was rejected")
          .hasMessageNotContaining("mistyped");
    }
  }

  @Test
  void takesAnyPasswordFromTheEnvironment() {
    String password = "a+b $1\\ @:/%?&é";
    var _ =
        server.run(
            new Document("createUser", database)
                .append("pwd", password)
                .append("roles", List.of("root")));
    CoordinatorUri uri = CoordinatorUri.of(url.replace("root:" + PASSWORD, database));
    Map<String, String> environment = Map.of(MongoUri.PASSWORD, password);
    try (LeaseStore store = new MongoLeaseStore(MongoConnection.of(uri, environment, TIMEOUT))) {
      assertThat(write(store, 0)).isTrue();
    }
  }

  @Test
  void rejectsAStandaloneServer() throws Exception {
    MongoServer standalone = MongoServer.standalone();
    try (LeaseStore store = open(standalone.url())) {
      assertThatThrownBy(store::clusterId)
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageContaining("Start mongod with --replSet");
      assertThatThrownBy(store::inspect).isInstanceOf(RejectedException.class);
    } finally {
      standalone.stop();
    }
  }

  @Test
  void restoresADeletedClusterIdFromTheRecords() {
    try (LeaseStore first = open(url);
        LeaseStore second = open(url)) {
      assertThat(write(first, 0)).isTrue();
      MongoStores.delete(url, 0);
      assertThat(second.clusterId()).isEqualTo(first.clusterId());
    }
  }

  @Test
  void s1_endsItsLeadershipsWhenTheCollectionIsReplaced() {
    try (LeaseStore old = open(url);
        LeaseStore fresh = open(url)) {
      assertThat(write(old, 0)).isTrue();
      var _ = MongoStores.edit(url, records -> records.deleteMany(new Document()));
      assertLost(old);
      assertThat(write(fresh, 0)).isTrue();
      assertLost(old);
      assertThat(fresh.read(ORDERS).orElseThrow().version()).isOne();
    }
  }

  private static void assertLost(LeaseStore store) {
    assertThatThrownBy(() -> store.read(ORDERS)).isInstanceOf(LeadershipLostException.class);
    assertThatThrownBy(() -> write(store, 0)).isInstanceOf(LeadershipLostException.class);
    assertThatThrownBy(() -> write(store, 1)).isInstanceOf(LeadershipLostException.class);
  }

  @Test
  void reportsADocumentThatIsNoRecord() {
    var _ = MongoStores.edit(url, records -> records.insertOne(new Document("_id", "orders")));
    try (LeaseStore store = open(url)) {
      assertThatThrownBy(() -> store.read(ORDERS))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("is not an election record");
    }
  }
}
