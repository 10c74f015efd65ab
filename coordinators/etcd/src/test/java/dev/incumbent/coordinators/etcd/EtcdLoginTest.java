package dev.incumbent.coordinators.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.ElectionName;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.testing.EtcdServer;
import dev.incumbent.testing.Leading;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Logins of a client with many elections, counted by etcd. */
@Timeout(240)
@Tag("etcd")
final class EtcdLoginTest {
  private EtcdServer server;

  private void start(int bcryptCost) throws Exception {
    start(List.of("--bcrypt-cost=" + bcryptCost));
  }

  private void start(List<String> serverFlags) throws Exception {
    server =
        EtcdServer.begin(
            new EtcdServer.Setup(
                "http",
                serverFlags,
                List.of("--user=root:all-rights", "--dial-timeout=30s", "--command-timeout=30s")));
    server.ctl("user", "add", "root:all-rights");
    server.ctl("user", "grant-role", "root", "root");
    server.ctl("auth", "enable");
  }

  private void addUser(String permission) throws Exception {
    server.ctl("role", "add", permission);
    server.ctl("role", "grant-permission", permission, permission, "--prefix=true", "/shop/");
    server.ctl("user", "add", "app:secret");
    server.ctl("user", "grant-role", "app", permission);
  }

  @AfterEach
  void stop() throws Exception {
    if (server != null) {
      server.stop();
    }
  }

  private String uri(String login) {
    return "etcd://" + login + "@127.0.0.1:" + server.port() + "/shop";
  }

  private long logins() throws Exception {
    try (InputStream metrics =
        URI.create("http://127.0.0.1:" + server.port() + "/metrics").toURL().openStream()) {
      return new String(metrics.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(it -> it.startsWith("grpc_server_started_total{grpc_method=\"Authenticate\""))
          .mapToLong(it -> Long.parseLong(it.substring(it.lastIndexOf(' ') + 1)))
          .sum();
    }
  }

  private static void readFifty(EtcdLeaseStore store) {
    CompletableFuture.allOf(
            IntStream.range(0, 50)
                .mapToObj(i -> store.sightLater(new ElectionName("e" + i)).toCompletableFuture())
                .toArray(CompletableFuture[]::new))
        .join();
  }

  @Test
  void fiftyCallsShareOneLoginAtTheStartAfterTheTokenExpiresAndAfterARestart() throws Exception {
    start(6);
    addUser("readwrite");
    try (EtcdLeaseStore store = EtcdStores.open(uri("app:secret"))) {
      long before = logins();
      readFifty(store);
      assertThat(logins() - before).isEqualTo(1);

      // Deleting a user expires its tokens.
      server.ctl("user", "delete", "app");
      server.ctl("user", "add", "app:secret");
      server.ctl("user", "grant-role", "app", "readwrite");
      before = logins();
      readFifty(store);
      assertThat(logins() - before).isEqualTo(1);

      server.restart();
      before = logins();
      EtcdStores.awaitAnswer(() -> readFifty(store));
      assertThat(logins() - before).isLessThanOrEqualTo(1);
    }
  }

  @Test
  void aLoginWorksBeforeAndAfterAuthenticationIsEnabled() throws Exception {
    start(6);
    addUser("readwrite");
    server.ctl("auth", "disable");
    try (EtcdLeaseStore store = EtcdStores.open(uri("app:secret"));
        EtcdLeaseStore wrong = EtcdStores.open(uri("app:not-this"))) {
      assertThat(store.compareAndSet(Leading.ORDERS, 0, EtcdStores.record(1, "x"))).isTrue();
      assertThat(wrong.read(Leading.ORDERS)).isPresent();

      server.ctl("auth", "enable");
      assertThat(store.compareAndSet(Leading.ORDERS, 1, EtcdStores.record(2, "x"))).isTrue();
      assertThatThrownBy(() -> wrong.read(Leading.ORDERS))
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageStartingWith("etcdserver: authentication failed");

      server.ctl("auth", "disable");
      assertThat(store.compareAndSet(Leading.ORDERS, 2, EtcdStores.record(3, "x"))).isTrue();
    }
  }

  @Test
  void aLoginMayTakeLongerThanACall() throws Exception {
    // etcd gives a request, here hashing the password, 5 s and two election timeouts.
    start(List.of("--bcrypt-cost=13", "--election-timeout=10000"));
    try (EtcdLeaseStore store = EtcdStores.open(uri("root:all-rights"), Duration.ofMillis(250))) {
      EtcdStores.awaitAnswer(() -> assertThat(store.read(Leading.ORDERS)).isEmpty());
    }
  }

  @Test
  void aWrongPasswordIsDeniedAndNotSentWithEveryCall() throws Exception {
    start(6);
    long before = logins();
    try (EtcdLeaseStore store = EtcdStores.open(uri("root:not-this"))) {
      for (int i = 0; i < 50; i++) {
        assertThatThrownBy(() -> store.read(Leading.ORDERS))
            .isInstanceOf(StoreDeniedException.class)
            .hasMessageStartingWith("etcdserver: authentication failed")
            .hasMessageNotContaining("not-this");
      }
    }
    assertThat(logins() - before).isLessThan(20);
  }

  @Test
  void aWriteOfAReadOnlyUserIsDenied() throws Exception {
    start(6);
    addUser("read");
    try (EtcdLeaseStore root = EtcdStores.open(uri("root:all-rights"));
        EtcdLeaseStore reader = EtcdStores.open(uri("app:secret"))) {
      assertThat(root.compareAndSet(Leading.ORDERS, 0, EtcdStores.record(1, "x"))).isTrue();
      assertThat(reader.clusterId()).isEqualTo(root.clusterId());
      assertThat(reader.read(Leading.ORDERS)).isPresent();
      assertThatThrownBy(() -> reader.compareAndSet(Leading.ORDERS, 1, EtcdStores.record(2, "x")))
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageStartingWith("etcdserver: permission denied")
          .hasMessageContaining("readwrite on the prefix /shop/");
    }
  }
}
