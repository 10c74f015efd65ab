package dev.incumbent.coordinators.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.StoreThrottledException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.testing.EtcdServer;
import dev.incumbent.testing.Leading;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client finds the member that serves among those that its URI names. */
@Timeout(240)
@Tag("etcd")
final class EtcdMembersTest {
  /** What a learner answers from etcd 3.6 on; 3.4, which these tests run, says UNAVAILABLE. */
  private static final Status LEARNER =
      Status.FAILED_PRECONDITION.withDescription("etcdserver: rpc not supported for learner");

  private static EtcdServer server;

  @BeforeAll
  static void start() throws Exception {
    server = EtcdServer.begin();
  }

  @AfterAll
  static void stop() throws Exception {
    if (server != null) {
      server.stop();
    }
  }

  private static Server memberThatAnswers(Status status) throws Exception {
    return NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
        .addService(
            new KVGrpc.KVImplBase() {
              @Override
              public void txn(TxnRequest request, StreamObserver<TxnResponse> answer) {
                answer.onError(status.asException());
              }
            })
        .build()
        .start();
  }

  @Test
  void leavesALearner() throws Exception {
    Server learner = memberThatAnswers(LEARNER);
    String uri = "etcd://127.0.0.1:" + learner.getPort() + ",127.0.0.1:" + server.port();
    try {
      // Which member a client starts with is random.
      boolean metLearner = false;
      while (!metLearner) {
        try (EtcdLeaseStore store = EtcdStores.open(uri)) {
          try {
            store.read(Leading.ORDERS);
          } catch (UnavailableException e) {
            assertThat(e).isNotInstanceOf(StoreDeniedException.class);
            metLearner = true;
            EtcdStores.awaitAnswer(() -> store.read(Leading.ORDERS));
          }
        }
      }
    } finally {
      learner.shutdownNow();
    }
  }

  @Test
  void anOverloadedMemberThrottlesTheClient() throws Exception {
    Server overloaded =
        memberThatAnswers(
            Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: too many requests"));
    try (EtcdLeaseStore store = EtcdStores.open("etcd://127.0.0.1:" + overloaded.getPort())) {
      assertThatThrownBy(() -> store.read(Leading.ORDERS))
          .isInstanceOf(StoreThrottledException.class);
    } finally {
      overloaded.shutdownNow();
    }
  }

  /** In a JVM with its own hosts file: one read for each URI, without a second attempt. */
  public static void main(String[] uris) {
    for (String uri : uris) {
      try (EtcdLeaseStore store = EtcdStores.open(uri)) {
        System.out.println(store.read(Leading.ORDERS));
      } catch (UnavailableException e) {
        System.out.println(e.getMessage());
      }
    }
  }

  @Test
  void triesEveryAddressOfANameAndSkipsUnknownNames(@TempDir Path directory) throws Exception {
    Path hosts =
        Files.writeString(
            directory.resolve("hosts"),
            "127.0.0.2 members\n127.0.0.1 members\n127.0.0.3 members\n127.0.0.1 alive\n");
    int port = server.port();
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Djdk.net.hosts.file=" + hosts,
                EtcdStores.MACHINE_ID,
                "-cp",
                System.getProperty("java.class.path"),
                EtcdMembersTest.class.getName(),
                "etcd://members:" + port,
                "etcd://gone:" + port + ",alive:" + port,
                "etcd://gone:" + port)
            .redirectErrorStream(true)
            .start();
    try {
      assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .isEqualTo(
              """
              Optional.empty
              Optional.empty
              cannot reach election 'orders': etcd://gone:%d: unknown host
              """
                  .formatted(port));
    } finally {
      process.destroyForcibly();
    }
  }
}
