package dev.incumbent.coordinators.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.kit.coordinator.QuiescenceProbe;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.EtcdServer;
import dev.incumbent.testing.Leading;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An etcd that wants to know who asks: by certificate, and by user and password. */
@Tag("etcd")
@Timeout(240)
final class EtcdAccessTest {
  private static final ElectionName ORDERS = Leading.ORDERS;

  @TempDir static Path directory;

  private static Certificates certificates;
  private static EtcdServer server;

  @BeforeAll
  static void begin() throws Exception {
    certificates = new Certificates(directory);
    certificates.sign("server");
    certificates.sign("client");
    EtcdServer.Setup setup =
        new EtcdServer.Setup(
            "https",
            List.of(
                "--cert-file=" + certificates.cert("server"),
                "--key-file=" + certificates.key("server"),
                "--trusted-ca-file=" + certificates.ca(),
                "--client-cert-auth"),
            List.of(
                "--cacert=" + certificates.ca(),
                "--cert=" + certificates.cert("client"),
                "--key=" + certificates.key("client"),
                "--user=root:all-rights"));
    server = EtcdServer.begin(setup);
    server.ctl("user", "add", "root:all-rights");
    server.ctl("role", "add", "root");
    server.ctl("user", "grant-role", "root", "root");
    server.ctl("role", "add", "elections");
    server.ctl("role", "grant-permission", "elections", "readwrite", "--prefix=true", "/shop/");
    server.ctl("user", "add", "anna:geheim");
    server.ctl("user", "grant-role", "anna", "elections");
    server.ctl("auth", "enable");
  }

  @AfterAll
  static void end() throws Exception {
    if (server != null) {
      server.stop();
    }
  }

  private static String uri(String login, String prefix) {
    return "etcd://%s127.0.0.1:%d%s?ca=%s&cert=%s&key=%s"
        .formatted(
            login,
            server.port(),
            prefix,
            certificates.ca(),
            certificates.cert("client"),
            certificates.key("client"));
  }

  @Test
  void electsWithARoleForThePrefixAlone() throws Exception {
    ClientConfig config =
        new ClientConfig(
            LeaseTimings.ofTtl(Duration.ofSeconds(20)), "t", Optional.of(Duration.ofSeconds(9)));
    try (Coordinator one = Coordinators.connect(uri("anna:geheim@", "/shop"), config)) {
      assertThat(Leading.within(Leading.lead(one, "a")).token().value()).isEqualTo(1);
    }
  }

  /** A chain of heartbeats runs only while both watches do. */
  @Test
  void sharesRenewalsWithARoleForThePrefixAlone() throws Exception {
    Duration renewal = Duration.ofMillis(400);
    LeaseTimings timings = LeaseTimings.ofTtl(Duration.ofSeconds(20)).withRenewal(renewal);
    ClientConfig config = new ClientConfig(timings, "t", Optional.of(Duration.ofSeconds(9)));
    try (Coordinator one = Coordinators.connect(uri("anna:geheim@", "/shop/idle"), config)) {
      var leader = Leading.within(Leading.lead(one, "a"));
      QuiescenceProbe probe = new QuiescenceProbe(one, renewal, Duration.ofMinutes(1));

      probe.await(leader.election());

      assertThat(leader.remaining()).isPositive();
    }
  }

  @Test
  void readsTheDefaultQuotaOverTls() {
    EtcdAddress address = EtcdAddress.of(URI.create(uri("anna:geheim@", "/shop")), Map.of());
    try (EtcdConnection connection = new EtcdConnection(address, EtcdStores.PATIENT)) {
      EtcdSpace space = EtcdSpace.read(connection, address).orElseThrow();
      assertThat(space.quotaBytes()).isEqualTo(2L << 30);
      assertThat(space.isAlmostFull()).isFalse();
      assertThat(connection.status().join().getDbSizeInUse()).isPositive();
    }
  }

  @Test
  void continuesAfterEtcdForgetsItsAuthToken() throws Exception {
    ElectionName election = new ElectionName("restarted");
    try (EtcdLeaseStore store = EtcdStores.open(uri("anna:geheim@", "/shop"))) {
      assertThat(store.compareAndSet(election, 0, EtcdStores.record(1, "x"))).isTrue();
      server.restart();
      for (int i = 0; i < 600; i++) {
        try {
          assertThat(store.compareAndSet(election, 1, EtcdStores.record(2, "x"))).isTrue();
          return;
        } catch (UnavailableException _) {
          TimeUnit.MILLISECONDS.sleep(50);
        }
      }
      throw new AssertionError("never let in again");
    }
  }

  /** That of a stranger's authority, then the client's, in the same files. */
  @Test
  void takesUpARenewedCertificate() throws Exception {
    Path strange = Files.createDirectory(directory.resolve("strange"));
    new Certificates(strange).sign("client");
    Path cert = strange.resolve("client.pem");
    Path key = strange.resolve("client.key");
    String uri =
        "etcd://anna:geheim@127.0.0.1:%d/shop?ca=%s&cert=%s&key=%s"
            .formatted(server.port(), certificates.ca(), cert, key);
    try (EtcdLeaseStore store = EtcdStores.open(uri)) {
      assertThatThrownBy(store::clusterId).isInstanceOf(UnavailableException.class);
      Files.copy(certificates.cert("client"), cert, StandardCopyOption.REPLACE_EXISTING);
      Files.copy(certificates.key("client"), key, StandardCopyOption.REPLACE_EXISTING);
      for (int i = 0; i < 600; i++) {
        try {
          assertThat(store.clusterId()).isNotEmpty();
          return;
        } catch (UnavailableException _) {
          TimeUnit.MILLISECONDS.sleep(50);
        }
      }
      throw new AssertionError("never let in");
    }
  }

  @Test
  void namesTheMissingPermission() {
    assertRefused(uri("anna:geheim@", "/elsewhere"), "readwrite on the prefix /elsewhere/");
  }

  @Test
  void reportsAWrongPasswordWithoutShowingIt() {
    assertRefused(uri("anna:geheim2@", "/shop"), "invalid user ID or password");
  }

  @Test
  void reportsThatAClientCertificateIsRequired() {
    String uri = "etcd://127.0.0.1:" + server.port() + "/shop";
    assertRefused(uri, "127.0.0.1");
    assertRefused(uri + "?ca=" + certificates.ca(), "127.0.0.1");
    assertRefused(uri + "?tls=true", "certification path");
  }

  /** A write that was not let in surely changed nothing. */
  private static void assertRefused(String uri, String why) {
    try (EtcdLeaseStore store = EtcdStores.open(uri)) {
      assertThatThrownBy(() -> store.compareAndSet(ORDERS, 0, EtcdStores.record(1, "x")))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining(why)
          .hasMessageNotContaining("geheim");
      assertThatThrownBy(() -> store.read(ORDERS))
          .isInstanceOf(IncumbentException.class)
          .hasMessageContaining(why)
          .hasMessageNotContaining("geheim");
    }
  }
}
