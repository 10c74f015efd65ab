package dev.incumbent.coordinators.redis;

import static dev.incumbent.coordinators.redis.RedisServer.PASSWORD;
import static dev.incumbent.coordinators.redis.RedisStores.ORDERS;
import static dev.incumbent.coordinators.redis.RedisStores.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.election.BackendReport.Durability;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.ServerProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.exceptions.JedisDataException;

/** Logins, permissions, TLS, and servers that are unsuitable. */
@Tag("redis")
final class RedisAccessTest {
  /** The rules on the coordinator's page. */
  private static final String CANDIDATE =
      "~incumbent:* &incumbent:changes +info +select +eval +evalsha +get +mget +hmget +zrange"
          + " +subscribe +set +hget +hset +zadd +publish";

  private static void assertDenied(String uri, String expected) {
    try (RedisLeaseStore store = RedisStores.open(uri)) {
      assertThatThrownBy(() -> store.compareAndSet(ORDERS, 0, record(1)))
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageContaining(expected)
          .hasMessageNotContaining(PASSWORD);
    }
  }

  private static void assertOutage(String uri, String expected) {
    try (RedisLeaseStore store = RedisStores.open(uri)) {
      assertThatThrownBy(store::clusterId)
          .isExactlyInstanceOf(UnavailableException.class)
          .hasMessageContaining(expected);
    }
  }

  private static String user(RedisServer server, String rules) {
    server.call(
        "ACL", (Object[]) ("SETUSER app reset on >" + PASSWORD + " " + rules).split(" ", -1));
    return "redis://app:" + PASSWORD + "@127.0.0.1:" + server.port();
  }

  @OnRedisAndValkey
  void deniesAWrongOrMissingPassword(ServerProgram program) throws Exception {
    try (RedisServer server = RedisServer.started(program)) {
      String host = "127.0.0.1:" + server.port();
      assertDenied("redis://" + host, "requires a password");
      assertDenied("redis://:" + PASSWORD + "-not@" + host, "password is wrong");
      try (RedisLeaseStore store =
          RedisStores.open("redis://" + host, Map.of("INCUMBENT_REDIS_PASSWORD", PASSWORD))) {
        assertThat(store.read(ORDERS)).isEmpty();
      }
      server.call("CONFIG", "SET", "requirepass", "");
      assertDenied(server.url(), "has no password");
    }
  }

  @OnRedisAndValkey
  void needsOnlyTheDocumentedPermissions(ServerProgram program) throws Exception {
    try (RedisServer server = RedisServer.started(program)) {
      for (String missing : List.of("-info", "-evalsha", "-hset", "resetkeys ~other:*")) {
        assertDenied(user(server, CANDIDATE + " " + missing), "lacks a permission");
      }
      try (RedisLeaseStore store = RedisStores.open(user(server, CANDIDATE) + "/2")) {
        Queue<ElectionName> changes = new ConcurrentLinkedQueue<>();
        store.onChange(changes::add);
        AtomicLong version = new AtomicLong();
        Await.until(() ->
            store.compareAndSet(ORDERS, version.get(), record(version.incrementAndGet()))
                && changes.contains(ORDERS));
        assertThat(store.list("", "", 5)).containsExactly(ORDERS);
        assertThat(server.text("INFO", "keyspace")).contains("db2:keys=3");
      }
      String observer = user(server, CANDIDATE + " -set -hget -hset -zadd -publish");
      try (RedisLeaseStore store = RedisStores.open(observer + "/2")) {
        assertThat(store.read(ORDERS)).isPresent();
      }
      try (RedisLeaseStore store = RedisStores.open(user(server, CANDIDATE + " resetchannels"))) {
        assertThat(store.compareAndSet(ORDERS, 0, record(1))).isTrue();
      }
    }
  }

  @OnRedisAndValkey
  void deniesUnsuitableServers(ServerProgram program) throws Exception {
    try (RedisServer server = RedisServer.started(program, "maxmemory-policy allkeys-lru");
        RedisServer cluster =
            RedisServer.started(
                program, "cluster-enabled yes", "cluster-port " + StoreServer.freePort())) {
      assertDenied(cluster.url(), "Redis Cluster is not supported");
      assertDenied(server.url(), "maxmemory-policy allkeys-lru");
      server.call("CONFIG", "SET", "maxmemory-policy", "volatile-lru");
      assertDenied(server.url() + "/99", "no database 99");
      server.call("SET", "taken:election:orders", "text");
      assertDenied(server.url() + "/taken", "WRONGTYPE");
    }
  }

  @OnRedisAndValkey
  void neverReadsFromAReplica(ServerProgram program) throws Exception {
    try (RedisServer primary = RedisServer.started(program);
        RedisServer demoted = RedisServer.started(program);
        RedisLeaseStore store = RedisStores.open(demoted.url())) {
      assertThat(store.read(ORDERS)).isEmpty();
      demoted.call("REPLICAOF", "127.0.0.1", primary.port());
      assertThatThrownBy(() -> store.read(ORDERS)).hasMessageContaining("is a replica");
      assertOutage(demoted.url(), "is a replica");
    }
  }

  @OnRedisAndValkey
  void treatsTooManyClientsAsAnOutage(ServerProgram program) throws Exception {
    try (RedisServer server = RedisServer.started(program);
        RedisLeaseStore first = RedisStores.open(server.url())) {
      assertThat(first.read(ORDERS)).isEmpty();
      server.call("CONFIG", "SET", "maxclients", "1");
      assertOutage(server.url(), "too many clients");
      assertOutage("redis://127.0.0.1:" + server.port(), "too many clients");
    }
  }

  /** The script's INFO becomes a command that this server also forbids in scripts. */
  @OnRedisAndValkey
  void namesTheServicesThatForbidInfoInScripts(ServerProgram program) throws Exception {
    String source = LuaScript.reading("return primary()").source();
    String forbidden = source.replace("redis.pcall(...)", "redis.pcall('ROLE')");
    try (RedisServer server = RedisServer.started(program)) {
      assertThatThrownBy(() -> server.call("EVAL", forbidden, 0))
          .isInstanceOfSatisfying(
              JedisDataException.class,
              e -> {
                RedisAddress address =
                    RedisAddress.of("coordinator", CoordinatorUri.of(server.url()), Map.of());
                assertThat(RedisErrors.of(address, address.login(), e))
                    .isInstanceOf(StoreDeniedException.class)
                    .hasMessageContaining("Redis Cloud, Redis Software and Azure Managed Redis");
                assertThatThrownBy(new RedisInfo(address, "redis_version:7.4.0")::requireSuitable)
                    .hasMessageContaining("Redis Cloud");
              });
    }
  }

  @OnRedisAndValkey
  void writesToAFullServer(ServerProgram program) throws Exception {
    try (RedisServer server = RedisServer.started(program, "maxmemory 1");
        RedisLeaseStore store = RedisStores.open(server.url())) {
      assertThat(store.compareAndSet(ORDERS, 0, record(1))).isTrue();
      assertThat(store.read(ORDERS)).contains(record(1));
    }
  }

  @OnRedisAndValkey
  void reportsDurability(ServerProgram program) throws Exception {
    try (RedisServer server = RedisServer.started(program);
        RedisServer replica = RedisServer.started(program);
        RedisLeaseStore store = RedisStores.open(server.url());
        RedisLeaseStore limited = RedisStores.open(user(server, CANDIDATE))) {
      assertThat(store.inspect().detail()).contains("appendonly is off");
      server.call("CONFIG", "SET", "appendonly", "yes");
      assertThat(store.inspect().durability()).isEqualTo(Durability.AT_RISK);
      server.call("CONFIG", "SET", "appendfsync", "always");
      assertThat(store.inspect().durability()).isEqualTo(Durability.DURABLE);
      assertThat(store.inspect().clock()).isPresent();
      assertThat(limited.inspect().durability()).isEqualTo(Durability.UNKNOWN);
      replica.follow(server.port());
      assertThat(store.inspect().detail()).contains("asynchronous");
    }
  }

  @OnRedisAndValkey
  void verifiesTheServerAndPresentsAClientCertificate(ServerProgram program, @TempDir Path pem)
      throws Exception {
    selfSign(pem, "server");
    selfSign(pem, "client");
    int port = StoreServer.freePort();
    try (RedisServer server =
        RedisServer.started(
            program,
            "tls-port " + port,
            "tls-cert-file " + pem.resolve("server.crt"),
            "tls-key-file " + pem.resolve("server.key"),
            "tls-ca-cert-file " + pem.resolve("client.crt"))) {
      String uri = server.url(port).replace("redis:", "rediss:");
      String ca = "?ca=" + pem.resolve("server.crt");
      String client = "&cert=%s/client.crt&key=%s/client.key".formatted(pem, pem);
      try (RedisLeaseStore store = RedisStores.open(uri + ca + client);
          RedisLeaseStore anonymous = RedisStores.open(uri + ca)) {
        assertThat(store.compareAndSet(ORDERS, 0, record(1))).isTrue();
        assertThatThrownBy(() -> anonymous.read(ORDERS)).hasMessageContaining("unreachable");
      }
      assertDenied(uri + "?ca=" + pem.resolve("client.crt") + client, "not trusted");
      assertDenied(uri.replace("127.0.0.1", "localhost") + ca + client, "not trusted");
      assertThatThrownBy(() -> RedisStores.open(uri + ca + client.replace(".key", ".crt")))
          .hasMessageContaining("PKCS #8");
    }
  }

  @OnRedisAndValkey
  void presentsTheLastMatchingPairInAnyKeyFormat(ServerProgram program, @TempDir Path pem)
      throws Exception {
    selfSign(pem, "server");
    openssl(pem, "genrsa -traditional -out rsa.key 2048");
    openssl(pem, "ecparam -genkey -name prime256v1 -out ec.key");
    openssl(pem, "genpkey -algorithm ed25519 -out ed.key");
    List<String> names = List.of("rsa", "ec", "ed");
    for (String name : names) {
      openssl(pem, "req -x509 -key %1$s.key -subj /CN=%1$s -out %1$s.crt".formatted(name));
    }
    Path cert = Files.copy(pem.resolve("rsa.crt"), pem.resolve("client.crt"));
    Path key = Files.copy(pem.resolve("rsa.key"), pem.resolve("client.key"));
    int port = StoreServer.freePort();
    try (RedisServer server =
        RedisServer.started(
            program,
            "tls-port " + port,
            "tls-cert-file " + pem.resolve("server.crt"),
            "tls-key-file " + pem.resolve("server.key"),
            "tls-ca-cert-file " + pem.resolve("rsa.crt"))) {
      String uri =
          server.url(port).replace("redis:", "rediss:")
              + "?ca=%s/server.crt&cert=%s&key=%s".formatted(pem, cert, key);
      try (RedisLeaseStore store = RedisStores.open(uri)) {
        for (String next : names.subList(1, 3)) {
          Files.write(cert, Files.readAllBytes(pem.resolve(next + ".crt")));
          assertThatThrownBy(() -> RedisStores.open(uri))
              .hasMessageContaining("belongs to another certificate");
          awaitNewConnection(server, store);
          String text = Files.readString(pem.resolve(next + ".key"));
          Files.writeString(key, text.substring(0, text.length() - 40));
          awaitNewConnection(server, store);
          Files.writeString(key, text);
          server.call("CONFIG", "SET", "tls-ca-cert-file", pem.resolve(next + ".crt").toString());
          awaitNewConnection(server, store);
        }
      }
    }
  }

  private static void awaitNewConnection(RedisServer server, RedisLeaseStore store) {
    server.call("CLIENT", "KILL", "TYPE", "normal");
    Await.until("the store reconnects", () -> catchThrowable(() -> store.read(ORDERS)) == null);
  }

  private static void selfSign(Path directory, String name) throws Exception {
    String command =
        ("req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj"
                + " /CN=%1$s -addext subjectAltName=IP:127.0.0.1 -keyout %1$s.key -out %1$s.crt")
            .formatted(name);
    openssl(directory, command);
  }

  private static void openssl(Path directory, String arguments) throws Exception {
    Process openssl =
        new ProcessBuilder(("openssl " + arguments).split(" ", -1))
            .directory(directory.toFile())
            .start();
    assertThat(openssl.waitFor()).isZero();
  }
}
