package dev.incumbent.coordinators.zookeeper;

import static org.apache.zookeeper.ZooDefs.Ids.ANYONE_ID_UNSAFE;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.client.store.StoreCoordinators;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.hosts.Ports;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.testing.Await;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The nodes of elections get the root's ACL. */
@Tag("zookeeper")
final class ZooKeeperAclTest {
  private static final Duration PATIENT = Duration.ofSeconds(80);
  private static final ElectionName ORDERS = new ElectionName("orders");
  private static final int CDRW = Perms.ALL & ~Perms.ADMIN;
  private static final String ROOT = "/incumbent";
  private static final String ELECTION = ROOT + "/orders";
  private static final String OPERATOR = "operator:secret";

  @TempDir Path directory;
  private ZooKeeperServer server;
  private Nodes nodes;

  @BeforeEach
  void start() throws Exception {
    server = ZooKeeperServer.begin();
    nodes = new Nodes(server.port());
    nodes.login(OPERATOR);
  }

  @AfterEach
  void stop() throws Exception {
    nodes.close();
    server.close();
  }

  private static ACL digest(String login, int permissions) throws Exception {
    return new ACL(
        permissions, new Id("digest", DigestAuthenticationProvider.generateDigest(login)));
  }

  private static ACL all(String login) throws Exception {
    return digest(login, Perms.ALL);
  }

  private ZooKeeperLeaseStore open(String login) {
    String user = login.isEmpty() ? "" : login + "@";
    return ZooKeeperServer.open(server.url().replace("//", "//" + user), PATIENT);
  }

  private static void write(ZooKeeperLeaseStore store, ElectionName election) {
    long version = store.read(election).map(StoredRecord::version).orElse(0L);
    StoredRecord next = new StoredRecord(version + 1, 1, "anna", Bytes.EMPTY);
    assertThat(store.compareAndSet(election, version, next)).isTrue();
  }

  private void writeTwice(String login) {
    try (ZooKeeperLeaseStore store = open(login)) {
      write(store, ORDERS);
      write(store, ORDERS);
      // An update of the ACL takes fewer round trips than these.
      for (int i = 0; i < 10; i++) {
        assertThat(store.read(ORDERS)).isPresent();
      }
    }
  }

  private void awaitAcl(String path, List<ACL> acl) {
    Await.until(path + " has " + acl, () -> Set.copyOf(nodes.access(path)).equals(Set.copyOf(acl)));
  }

  @Test
  void copiesTheRootsAclAndTheRootThatOfItsParent() throws Exception {
    List<ACL> acl = List.of(all("app:old"), all(OPERATOR), digest("viewer:x", Perms.READ));
    nodes.restrict("/", acl);
    writeTwice("app:old");
    for (String path : List.of(ROOT, ELECTION, ELECTION + "/2")) {
      assertThat(nodes.access(path)).isEqualTo(acl);
    }
  }

  @Test
  void leavesAnUnprotectedStoreOpen() throws Exception {
    writeTwice("");
    assertThat(nodes.access(ELECTION + "/2")).isEqualTo(OPEN_ACL_UNSAFE);
  }

  @Test
  void aUserNeverCopiesWorld() throws Exception {
    nodes.make(ROOT, "", List.of(new ACL(Perms.ALL, ANYONE_ID_UNSAFE), all(OPERATOR)));
    writeTwice("app:old");
    assertThat(nodes.access(ELECTION + "/2")).containsExactly(all(OPERATOR), all("app:old"));
  }

  @Test
  void addsACreatorThatWouldLackAPermission() throws Exception {
    nodes.make(ROOT, "", List.of(digest("app:old", Perms.ALL & ~Perms.DELETE), all(OPERATOR)));
    writeTwice("app:old");
    assertThat(nodes.access(ELECTION)).contains(all(OPERATOR), all("app:old"));
  }

  @Test
  void worksWithoutALoginBesideAMaskedDigest() throws Exception {
    int permissions = CDRW & ~Perms.DELETE;
    nodes.make(ROOT, "", List.of(new ACL(permissions, ANYONE_ID_UNSAFE), all(OPERATOR)));
    writeTwice("");
    assertThat(nodes.access(ELECTION)).containsExactly(new ACL(CDRW, ANYONE_ID_UNSAFE));
  }

  @Test
  void closesAnOpenElectionAtItsNextWrite() throws Exception {
    writeTwice("");
    List<ACL> acl = List.of(all("app:old"), all(OPERATOR));
    nodes.restrict(ROOT, acl);
    writeTwice("app:old");
    awaitAcl(ELECTION, acl);
  }

  @Test
  void aDeniedUpdateFailsNothing() throws Exception {
    nodes.make(ROOT, "", List.of(all("app:old"), all(OPERATOR)));
    writeTwice("app:old");
    List<ACL> narrow = List.of(digest("app:old", CDRW), all(OPERATOR));
    nodes.restrict(ELECTION, narrow);
    writeTwice("app:old");
    assertThat(nodes.access(ELECTION)).isEqualTo(narrow);
  }

  @Test
  void anUpdateNeitherOpensANodeNorLocksItsWriterOut() throws Exception {
    writeTwice("");
    nodes.restrict(ROOT, List.of(new ACL(Perms.READ, ANYONE_ID_UNSAFE), all(OPERATOR)));
    writeTwice("");
    assertThat(nodes.access(ELECTION)).isEqualTo(OPEN_ACL_UNSAFE);

    List<ACL> closed = List.of(new ACL(Perms.ALL, new Id("ip", "127.0.0.1")));
    nodes.restrict(ELECTION, closed);
    nodes.restrict(ROOT, List.of(new ACL(Perms.ALL, ANYONE_ID_UNSAFE), all(OPERATOR)));
    writeTwice("");
    assertThat(nodes.access(ELECTION)).isEqualTo(closed);
  }

  @Test
  void aRenewingLeaderCarriesARotationToIdleElectionsAndKeepsLeading() throws Exception {
    List<ACL> before = List.of(all("app:old"), all(OPERATOR));
    nodes.make(ROOT, "", before);
    nodes.make(ROOT + "/foreign", "another application's", before);
    ElectionName idle = new ElectionName("idle");
    try (ZooKeeperLeaseStore store = open("app:old")) {
      write(store, idle);
    }
    Path password = Files.writeString(directory.resolve("password"), "old");
    ZooKeeperAddress address =
        ZooKeeperAddress.of(
            URI.create(server.url().replace("//", "//app@")),
            Map.of(ZooKeeperProvider.PASSWORD + "_FILE", password.toString()));
    ClientConfig config = ClientConfig.ofThisProcess().withTtl(Duration.ofSeconds(15));
    try (Coordinator coordinator =
        StoreCoordinators.connect(
            new ZooKeeperLeaseStore(address, StoreCoordinators.callTimeout(config)),
            config,
            "zk")) {
      CompletableFuture<Leadership> led = new CompletableFuture<>();
      var _ =
          coordinator.campaign(
              CampaignConfig.of(ORDERS, new CandidateName("a")).build(),
              leadership -> {
                led.complete(leadership);
                leadership.stopSignal().await();
              });
      Leadership leader = Await.answer(led);

      List<ACL> both = List.of(all("app:old"), all("app:new"), all(OPERATOR));
      nodes.restrict(ROOT, both);
      awaitAcl(ELECTION, both);
      awaitAcl(ROOT + "/idle/1", both);
      Files.writeString(password, "new");
      List<ACL> after = List.of(all("app:new"), all(OPERATOR));
      nodes.restrict(ROOT, after);
      awaitAcl(ELECTION, after);
      awaitAcl(ROOT + "/idle/1", after);
      assertThat(leader.stopSignal().cause()).isEmpty();
    }
    try (ZooKeeperLeaseStore store = open("app:new")) {
      write(store, idle);
    }
    assertThat(nodes.access(ROOT + "/foreign")).isEqualTo(before);
  }

  @Test
  void twoSaslPrincipalsShareAnElectionThatIsClosedToAThird() throws Exception {
    int port = Ports.free();
    ZooKeeperProcess sasl =
        ZooKeeperProcess.server(
            ZooKeeperProcess.CURRENT,
            directory,
            port,
            "authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
            "-Dzookeeper.fips-mode=false",
            jaas("Server", "user_a=\"p\" user_b=\"p\" user_c=\"p\""));
    try (sasl;
        Nodes admin = new Nodes(port)) {
      admin.login(OPERATOR);
      List<ACL> acl =
          List.of(
              new ACL(Perms.ALL, new Id("sasl", "a")),
              new ACL(Perms.ALL, new Id("sasl", "b")),
              all(OPERATOR));
      admin.make(ROOT, "", acl);
      assertThat(writeAs("a", port)).contains("wrote 1");
      assertThat(writeAs("b", port)).contains("wrote 2");
      assertThat(writeAs("c", port)).contains("denied");
      assertThat(admin.access(ELECTION)).isEqualTo(acl);
      assertThat(admin.access(ELECTION + "/2")).isEqualTo(acl);
    }
  }

  private String jaas(String section, String options) throws Exception {
    String text = "%s { org.apache.zookeeper.server.auth.DigestLoginModule required %s; };";
    return "-Djava.security.auth.login.config="
        + Files.writeString(directory.resolve(section), text.formatted(section, options));
  }

  private String writeAs(String principal, int port) throws Exception {
    try (ZooKeeperProcess client =
        new ZooKeeperProcess(
            ZooKeeperProcess.CURRENT,
            directory.resolve("client.log"),
            "-Dzookeeper.fips-mode=false",
            jaas("Client", "username=\"" + principal + "\" password=\"p\""),
            OneWrite.class.getName(),
            "zookeeper://127.0.0.1:" + port + ROOT)) {
      return client.output();
    }
  }
}
