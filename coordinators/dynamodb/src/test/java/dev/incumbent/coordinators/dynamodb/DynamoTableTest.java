package dev.incumbent.coordinators.dynamodb;

import static dev.incumbent.coordinators.dynamodb.DynaliteServer.TABLE;
import static dev.incumbent.coordinators.dynamodb.DynaliteServer.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.store.LeaseStore;
import dev.incumbent.store.StoreCapabilities;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.testing.Await;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Unsuitable tables, changes behind the store's back, and retries. */
@Tag("dynamodb")
final class DynamoTableTest {
  private static final ElectionName ORDERS = new ElectionName("orders");

  private final String unique = UUID.randomUUID().toString();
  private DynaliteServer server;

  @BeforeEach
  void findServer() throws Exception {
    server = DynaliteServer.shared();
  }

  private LeaseStore open(String table) {
    return DynaliteServer.open(server.port(), table, unique, TIMEOUT);
  }

  private static boolean write(LeaseStore store, long ifVersion) {
    return store.compareAndSet(
        ORDERS, ifVersion, new StoredRecord(ifVersion + 1, 1, "a", Bytes.EMPTY));
  }

  /** Both the SDK and {@code HttpURLConnection} can repeat a request after a reset. */
  @Test
  void doesNotRepeatAWriteWhoseConnectionIsReset() throws Exception {
    try (TcpProxy proxy = new TcpProxy(server.port());
        LeaseStore direct = open(TABLE);
        LeaseStore store = DynaliteServer.open(proxy.port(), TABLE, unique, TIMEOUT)) {
      assertThat(write(store, 0)).isTrue();
      proxy.swallowReplies();
      FutureTask<Boolean> writing = new FutureTask<>(() -> write(store, 1));
      new Thread(writing).start();
      Await.until(() -> direct.read(ORDERS).orElseThrow().version() == 2);
      proxy.mend();
      assertThatThrownBy(writing::get).hasCauseInstanceOf(OutcomeUnknownException.class);
    }
  }

  @Test
  void theTestServerSurvivesHalfARequest() throws Exception {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
      String half = "POST / HTTP/1.1\r\nHost: h\r\nContent-Length: 9\r\n\r\n{";
      socket.getOutputStream().write(half.getBytes(StandardCharsets.UTF_8));
      socket.shutdownOutput();
      socket.getInputStream().readAllBytes();
    }
    try (LeaseStore store = open(TABLE)) {
      assertThat(write(store, 0)).isTrue();
    }
  }

  @Test
  void printsTheCommandForAMissingTableAndRecovers() {
    try (LeaseStore store = open(unique)) {
      assertThatThrownBy(store::clusterId)
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageContaining("aws dynamodb create-table --table-name " + unique);
      assertThatThrownBy(store::inspect)
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("the table does not exist");
      server.createTable(unique, "sk");
      assertThat(write(store, 0)).isTrue();
    }
  }

  @Test
  void namesTheKeysThatATableNeeds() {
    server.createTable(unique, "other");
    try (LeaseStore store = open(unique)) {
      assertThatThrownBy(store::clusterId)
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageContaining("the partition key pk and the sort key sk");
      assertThatThrownBy(store::inspect).isInstanceOf(RejectedException.class);
    }
  }

  @Test
  void restoresADeletedClusterIdFromTheRecords() {
    try (LeaseStore first = open(TABLE);
        LeaseStore second = open(TABLE)) {
      assertThat(write(first, 0)).isTrue();
      server.delete(unique, DynamoLeaseStore.CLUSTER_KEY);
      assertThat(second.clusterId()).isEqualTo(first.clusterId());
    }
  }

  @Test
  void s1_endsItsLeadershipsWhenTheTableIsReplaced() {
    server.createTable(unique, "sk");
    try (LeaseStore old = open(unique);
        LeaseStore fresh = open(unique)) {
      assertThat(write(old, 0)).isTrue();
      var _ = server.call(dynamo -> dynamo.deleteTable(it -> it.tableName(unique)));
      Await.until(() -> !server.call(dynamo -> dynamo.listTables()).tableNames().contains(unique));
      assertLost(old);
      server.createTable(unique, "sk");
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
  void reportsAnItemThatIsNoRecord() {
    try (LeaseStore store = open(TABLE)) {
      var _ = store.clusterId();
      server.put(DynaliteServer.key(unique, "election/orders"));
      assertThatThrownBy(() -> store.read(ORDERS))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("item 'election/orders' has no valid");
    }
  }

  @Test
  void listsPastAPageOfOneMegabyte() {
    Bytes body = Bytes.copyOf(new byte[StoreCapabilities.LEAST_BODY_BYTES]);
    try (LeaseStore store = open(TABLE)) {
      for (int i = 0; i < 20; i++) {
        store.compareAndSet(new ElectionName("e" + i), 0, new StoredRecord(1, 1, "", body));
      }
      assertThat(store.list("e", "", 19)).hasSize(19).doesNotHaveDuplicates();
      assertThat(store.list("e", "f", 19)).isEmpty();
    }
  }
}
