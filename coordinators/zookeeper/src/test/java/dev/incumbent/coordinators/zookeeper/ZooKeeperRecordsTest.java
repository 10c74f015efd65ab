package dev.incumbent.coordinators.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest.Step;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.store.StoredRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.apache.zookeeper.common.X509Exception;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Records that people delete, restore or guard, and sessions that are lost. */
@Tag("zookeeper")
final class ZooKeeperRecordsTest {
  /** Longer than a busy machine takes. */
  private static final Duration PATIENT = Duration.ofSeconds(80);

  private static final ElectionName ORDERS = new ElectionName("orders");

  private ZooKeeperServer server;
  private Nodes nodes;

  @BeforeEach
  void begin() throws Exception {
    server = ZooKeeperServer.begin();
    nodes = new Nodes(server.port());
  }

  @AfterEach
  void end() throws Exception {
    nodes.close();
    server.close();
  }

  private ZooKeeperLeaseStore open() {
    return ZooKeeperServer.open(server.url(), PATIENT);
  }

  private static StoredRecord record(long version) {
    return new StoredRecord(version, version * 10, "anna", Bytes.utf8("body " + version));
  }

  private String sessions() {
    try {
      return FourLetterWordMain.send4LetterWord("127.0.0.1", server.port(), "dump");
    } catch (IOException | X509Exception.SSLContextException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void namesAutopurgeInItsReport() {
    try (ZooKeeperLeaseStore store = open()) {
      assertThat(store.inspect().remedy()).contains("autopurge.purgeInterval=1");
    }
  }

  @Test
  void keepsARecordAsAPersonCanReadIt() throws Exception {
    try (ZooKeeperLeaseStore store = open()) {
      assertThat(store.compareAndSet(ORDERS, 0, record(7))).isTrue();
      assertThat(nodes.data("/incumbent")).isEqualTo(store.clusterId());
      assertThat(nodes.children("/incumbent")).containsExactly("orders");
      assertThat(nodes.children("/incumbent/orders")).containsExactly("7");
      assertThat(nodes.data("/incumbent/orders/7")).isEqualTo("70 anna\nbody 7");
    }
  }

  /** Returns a store whose watch has reported this new record of {@link #ORDERS}. */
  private ZooKeeperLeaseStore watching(StoredRecord record) {
    Queue<ElectionName> changes = new ConcurrentLinkedQueue<>();
    ZooKeeperLeaseStore store = open();
    store.onChange(changes::add);
    assertThat(store.compareAndSet(ORDERS, 0, record(1))).isTrue();
    Waiting.awaitThat("the watch is set", () -> changes.contains(ORDERS));
    assertThat(store.compareAndSet(ORDERS, 1, record)).isTrue();
    assertThat(store.read(ORDERS)).contains(record);
    return store;
  }

  private long receivedRequests() throws Exception {
    String status = FourLetterWordMain.send4LetterWord("127.0.0.1", server.port(), "srvr");
    return Long.parseLong(status.replaceFirst("(?s).*Received: (\\d+).*", "$1"));
  }

  @Test
  void readsARecordThatTheWatchHasNamedWithTwoRequests() throws Exception {
    try (ZooKeeperLeaseStore store = watching(record(2))) {
      long before = receivedRequests();
      for (int i = 0; i < 100; i++) {
        assertThat(store.read(ORDERS)).contains(record(2));
      }
      // The server also counts the sessions' pings, and this command.
      assertThat(receivedRequests() - before).isBetween(200L, 250L);
    }
  }

  @Test
  void readsNoRecordThatTheWatchHasNamedOnceItIsReplacedOrDeleted() throws Exception {
    try (ZooKeeperLeaseStore store = watching(record(2));
        ZooKeeperLeaseStore other = open()) {
      for (long version = 2; version < 50; version++) {
        assertThat(other.compareAndSet(ORDERS, version, record(version + 1))).isTrue();
        assertThat(store.read(ORDERS)).contains(record(version + 1));
      }
      nodes.delete("/incumbent/orders");
      assertThat(store.read(ORDERS)).isEmpty();
    }
  }

  @Test
  void readsNoRecordThatTheWatchHasNamedBesideAnother() throws Exception {
    try (ZooKeeperLeaseStore store = watching(record(2))) {
      nodes.make("/incumbent/orders/3", "30 anna\nbody 3");
      assertThatThrownBy(() -> store.read(ORDERS)).hasMessageContaining("has 2 records");
    }
  }

  @Test
  void s1_readsNoRecordThatTheWatchHasNamedUnderAnotherId() throws Exception {
    try (ZooKeeperLeaseStore store = watching(record(2))) {
      nodes.set("/incumbent", UUID.randomUUID().toString());
      assertThatThrownBy(() -> store.read(ORDERS)).isInstanceOf(LeadershipLostException.class);
    }
  }

  @Test
  void readOfARecordThatTheWatchHasNamedCanBeDenied() throws Exception {
    try (ZooKeeperLeaseStore store = watching(record(2))) {
      nodes.login("other:secret");
      nodes.handOver("/incumbent/orders/2", "other:secret");
      assertThatThrownBy(() -> store.read(ORDERS)).isInstanceOf(StoreDeniedException.class);
    }
  }

  @Test
  void keepsNoProcessAlive() {
    try (ZooKeeperLeaseStore store = open()) {
      assertThat(store.clusterId()).isNotEmpty();
      List<Thread> own =
          Thread.getAllStackTraces().keySet().stream()
              .filter(it -> it.getName().matches(".*(SendThread|EventThread|incumbent).*"))
              .toList();
      assertThat(own).hasSizeGreaterThan(1).allMatch(Thread::isDaemon);
    }
  }

  /** ZooKeeper's own count of the node's changes is the same for both. */
  @Test
  void s1_aWriteComputedFromADeletedRecordReplacesNoNewOne() throws Exception {
    try (ZooKeeperLeaseStore store = open()) {
      assertThat(store.compareAndSet(ORDERS, 0, record(1))).isTrue();
      nodes.delete("/incumbent/orders");
      assertThat(store.read(ORDERS)).isEmpty();
      assertThat(store.compareAndSet(ORDERS, 0, record(5))).isTrue();
      assertThat(store.compareAndSet(ORDERS, 1, record(2))).isFalse();
      assertThat(store.read(ORDERS)).contains(record(5));
    }
  }

  @Test
  void s1_aWriteComputedBeforeARestoreReplacesNothing() throws Exception {
    try (ZooKeeperLeaseStore store = open()) {
      assertThat(store.compareAndSet(ORDERS, 0, record(1))).isTrue();
      Step restore = server.backUp();
      Waiting.awaitThat("it writes again", () -> store.compareAndSet(ORDERS, 1, record(2)));
      for (long version = 2; version < 50; version++) {
        assertThat(store.compareAndSet(ORDERS, version, record(version + 1))).isTrue();
      }
      Optional<String> before = store.sight(ORDERS).server();
      restore.run();
      try (ZooKeeperLeaseStore other = open()) {
        Waiting.awaitThat("another writes", () -> other.compareAndSet(ORDERS, 1, record(99)));
        Waiting.awaitThat("it is let in", () -> store.read(ORDERS).equals(Optional.of(record(99))));
        assertThat(store.compareAndSet(ORDERS, 50, record(51))).isFalse();
        assertThat(store.sight(ORDERS).server()).isPresent().isNotEqualTo(before);
        assertThat(store.compareAndSet(ORDERS, 99, record(100), before)).isFalse();
        assertThat(store.clusterId()).isEqualTo(other.clusterId());
        assertThat(other.read(ORDERS)).contains(record(99));
      }
    }
  }

  @Test
  void createsARecordWhereOnlyItsNodeRemains() throws Exception {
    try (ZooKeeperLeaseStore store = open()) {
      assertThat(store.compareAndSet(ORDERS, 0, record(1))).isTrue();
      nodes.delete("/incumbent/orders/1");
      assertThat(store.read(ORDERS)).isEmpty();
      assertThat(store.compareAndSet(ORDERS, 1, record(2))).isFalse();
      assertThat(store.compareAndSet(ORDERS, 0, record(3))).isTrue();
      assertThat(store.compareAndSet(ORDERS, 0, record(4))).isFalse();
      assertThat(store.read(ORDERS)).contains(record(3));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "the settings of another application"})
  void neverDeletesANodeThatItDidNotCreate(String data) throws Exception {
    nodes.make("/incumbent", "");
    nodes.make("/incumbent/orders", data);
    try (ZooKeeperLeaseStore store = open()) {
      assertThat(store.read(ORDERS)).isEmpty();
      assertThatThrownBy(() -> store.compareAndSet(ORDERS, 0, record(1)))
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageStartingWith("node /incumbent/orders exists and is not marked as an election");
    }
    assertThat(nodes.data("/incumbent/orders")).isEqualTo(data);
    assertThat(nodes.children("/incumbent/orders")).isEmpty();
  }

  @Test
  void replacesAnEarlierVersionsUnmarkedNodeOnlyIfItHasReadARecordInIt() throws Exception {
    nodes.make("/incumbent", "");
    nodes.make("/incumbent/orders", "");
    nodes.make("/incumbent/orders/1", "10 anna\nbody 1");
    try (ZooKeeperLeaseStore store = open();
        ZooKeeperLeaseStore other = open()) {
      assertThat(store.read(ORDERS)).contains(record(1));
      assertThat(other.read(ORDERS)).contains(record(1));
      nodes.delete("/incumbent/orders/1");
      assertThat(store.compareAndSet(ORDERS, 0, record(2))).isTrue();

      nodes.delete("/incumbent/orders");
      nodes.make("/incumbent/orders", "");
      assertThatThrownBy(() -> other.compareAndSet(ORDERS, 0, record(3)))
          .isInstanceOf(StoreDeniedException.class);
    }
  }

  @Test
  void s1_writesNothingOnceTheIdHasChanged() throws Exception {
    try (ZooKeeperLeaseStore store = open()) {
      assertThat(store.compareAndSet(ORDERS, 0, record(1))).isTrue();
      nodes.set("/incumbent", UUID.randomUUID().toString());
      assertThatThrownBy(() -> store.compareAndSet(ORDERS, 1, record(2)))
          .isInstanceOf(LeadershipLostException.class);
      assertThatThrownBy(() -> store.compareAndSet(new ElectionName("other"), 0, record(2)))
          .isInstanceOf(LeadershipLostException.class);

      nodes.set("/incumbent", store.clusterId());
      assertThat(store.read(ORDERS)).contains(record(1));
      assertThat(store.compareAndSet(ORDERS, 1, record(2))).isTrue();
    }
  }

  @Test
  void aWriteOfAReadOnlyUserIsDenied() throws Exception {
    try (ZooKeeperLeaseStore store = open()) {
      assertThat(store.compareAndSet(ORDERS, 0, record(1))).isTrue();
      nodes.restrict("/incumbent/orders", ZooDefs.Ids.READ_ACL_UNSAFE);
      assertThat(store.read(ORDERS)).contains(record(1));
      assertThatThrownBy(() -> store.compareAndSet(ORDERS, 1, record(2)))
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageStartingWith("permission denied by the node's ACL");
    }
  }

  @Test
  void readsNoneOfTwoRecords() throws Exception {
    try (ZooKeeperLeaseStore store = open()) {
      assertThat(store.compareAndSet(ORDERS, 0, record(1))).isTrue();
      nodes.make("/incumbent/orders/2", "20 anna\n");
      assertThatThrownBy(() -> store.read(ORDERS))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining(
              "/incumbent/orders has 2 records: delete the node, or all records but one");
      nodes.delete("/incumbent/orders/2");
      assertThat(store.read(ORDERS)).contains(record(1));
    }
  }

  @Test
  void doesNotAdviseDeletingANodeThatIsNotARecord() throws Exception {
    try (ZooKeeperLeaseStore store = open()) {
      assertThat(store.compareAndSet(ORDERS, 0, record(1))).isTrue();
      nodes.make("/incumbent/orders/_c_5f-lock-0000000002", "10.0.0.1");
      assertThatThrownBy(() -> store.read(ORDERS))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("contains data other than an election record: choose another path");
    }
  }

  @Test
  void givesTheDeletedRootItsIdAgain() throws Exception {
    try (ZooKeeperLeaseStore store = open()) {
      assertThat(store.compareAndSet(ORDERS, 0, record(1))).isTrue();
      nodes.delete("/incumbent");
      assertThat(store.read(ORDERS)).isEmpty();
      assertThat(store.list("", "", 10)).isEmpty();
      assertThat(store.compareAndSet(ORDERS, 0, record(2))).isTrue();
      try (ZooKeeperLeaseStore other = open()) {
        assertThat(other.clusterId()).isEqualTo(store.clusterId());
      }
    }
  }

  @Test
  void s1_leadsNoMoreByRecordsThatAreAnotherClustersNow() throws Exception {
    try (ZooKeeperLeaseStore store = open();
        ZooKeeperLeaseStore other = open()) {
      assertThat(store.compareAndSet(ORDERS, 0, record(1))).isTrue();
      nodes.delete("/incumbent");
      assertThat(other.clusterId()).isNotEqualTo(store.clusterId());
      assertThatThrownBy(() -> store.read(ORDERS))
          .isInstanceOf(LeadershipLostException.class)
          .hasMessageContaining("was deleted and created again");
    }
  }

  @Test
  void refusesANodeThatHoldsSomethingElse() throws Exception {
    nodes.make("/incumbent", "the offsets of a queue");
    try (ZooKeeperLeaseStore store = open()) {
      assertThatThrownBy(store::clusterId)
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("choose another path");
    }
    assertThat(nodes.data("/incumbent")).isEqualTo("the offsets of a queue");
  }

  /** Without the permission {@code a}, the user sees no digest, and the nodes are its alone. */
  @Test
  void needsOnlyCdrwOnTheRoot() throws Exception {
    String login = "app:not-to-be-shown";
    int rights = ZooDefs.Perms.ALL & ~ZooDefs.Perms.ADMIN;
    Id app = new Id("digest", DigestAuthenticationProvider.generateDigest(login));
    nodes.make("/incumbent", "", List.of(new ACL(rights, app)));
    String url = "zookeeper://" + login + "@127.0.0.1:" + server.port() + "/incumbent";
    try (ZooKeeperLeaseStore store = ZooKeeperServer.open(url, PATIENT);
        ZooKeeperLeaseStore stranger = open()) {
      assertThat(store.compareAndSet(ORDERS, 0, record(1))).isTrue();
      assertThat(store.compareAndSet(ORDERS, 1, record(2))).isTrue();
      assertThat(store.read(ORDERS)).contains(record(2));
      assertThat(store.list("", "", 10)).containsExactly(ORDERS);
      assertThatThrownBy(() -> stranger.read(ORDERS))
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageContaining("ACL")
          .hasMessageNotContaining("not-to-be-shown");
      nodes.login(login);
      assertThat(nodes.access("/incumbent/orders/2"))
          .containsExactly(new ACL(ZooDefs.Perms.ALL, app));
    }
  }

  @Test
  void takesTheLargestBodyUnderTheLongestName() throws Exception {
    ElectionName longest = new ElectionName("/".repeat(255));
    Bytes body = Bytes.copyOf(new byte[ZooKeeperLeaseStore.MAX_BODY_BYTES]);
    String root = "/" + "r".repeat(254);
    String url = "zookeeper://" + "u".repeat(200) + ":p@127.0.0.1:" + server.port() + root;
    try (ZooKeeperLeaseStore store = ZooKeeperServer.open(url, PATIENT)) {
      for (long version = 0; version < 2; version++) {
        StoredRecord next =
            new StoredRecord(Long.MAX_VALUE - version, Long.MAX_VALUE, "h".repeat(255), body);
        long before = version == 0 ? 0 : Long.MAX_VALUE;
        assertThat(store.compareAndSet(longest, before, next)).isTrue();
        assertThat(store.read(longest)).contains(next);
      }
    }
  }

  @Test
  void losesNothingWithItsSession() throws Exception {
    Queue<ElectionName> told = new ConcurrentLinkedQueue<>();
    try (TcpProxy proxy = new TcpProxy(server.port());
        ZooKeeperLeaseStore store = ZooKeeperServer.open(server.url(proxy.port()), PATIENT);
        ZooKeeperLeaseStore other = open()) {
      store.onChange(told::add);
      assertThat(other.compareAndSet(ORDERS, 0, record(1))).isTrue();
      Waiting.awaitThat("it is told", () -> told.contains(ORDERS));
      Optional<String> before = store.sight(ORDERS).server();
      proxy.fallSilent();
      Waiting.awaitThat("the session ends", () -> !sessions().contains(before.orElseThrow()));
      proxy.mend();
      Waiting.awaitThat(
          "it has another session", () -> !store.sight(ORDERS).server().equals(before));
      assertThat(store.read(ORDERS)).contains(record(1));
      Waiting.awaitThat("it is told of what it may have missed", () -> told.remove(ORDERS));
      told.clear();
      assertThat(other.compareAndSet(ORDERS, 1, record(2))).isTrue();
      Waiting.awaitThat("it is told again", () -> told.contains(ORDERS));
    }
  }
}
