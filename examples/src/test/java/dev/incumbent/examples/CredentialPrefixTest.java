package dev.incumbent.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.certs.CertificateAuthority;
import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.error.PermissionDeniedException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.hosts.Ports;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.shards.Shards;
import dev.incumbent.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.concurrent.CountDownLatch;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One prefix is enough for every recipe, including the elections that a recipe names itself. */
@Tag("client")
class CredentialPrefixTest {
  private static Node node;
  private static Incumbent incumbent;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    CertificateAuthority ca = CertificateAuthority.create();
    Path nodeFile = directory.resolve("node.pem");
    Path ordersFile = directory.resolve("orders.pem");
    Files.writeString(nodeFile, ca.credential(ca.issue("node", "incumbent:node")));
    Files.writeString(ordersFile, ca.credential(ca.issue("orders", "incumbent:lead:orders/")));
    String address = "127.0.0.1:" + Ports.free();
    NodeConfig.Builder config = NodeConfig.of(address, directory.resolve("data")).peers(address);
    node = Node.start(config.raftPort(Ports.free()).bootstrap(true).credential(nodeFile).build());
    assertThat(node.awaitReady(Duration.ofMinutes(1))).isTrue();
    incumbent = Incumbent.connect(node.uri() + "?credential=" + ordersFile);
  }

  @AfterAll
  static void stop() {
    incumbent.close();
    node.close();
  }

  @Test
  void shardsOfTheGroupAreServed() throws Exception {
    CountDownLatch served = new CountDownLatch(4);
    try (Shards shards =
        Shards.of(incumbent, "orders")
            .count(4)
            .start(shard -> {
              served.countDown();
              shard.stopSignal().await();
            })) {
      Await.until(served);
      assertThat(shards.name()).isEqualTo("orders");
    }
  }

  @Test
  void fencedJobRuns() throws Exception {
    JdbcDataSource pool = new JdbcDataSource();
    pool.setURL("jdbc:h2:mem:credential-prefix;DB_CLOSE_DELAY=-1");
    CountDownLatch ran = new CountDownLatch(1);
    try (Jobs jobs = Jobs.builder(incumbent, FencedDataSource.of(pool)).build()) {
      jobs.scheduleTransactional(
          JobDefinition.of("orders.settle", "* * * * * *", ZoneOffset.UTC),
          (run, connection) -> ran.countDown());
      Await.until(ran);
    }
  }

  @Test
  void removingAJobIsDeniedWithoutRetries() throws Exception {
    JdbcDataSource pool = new JdbcDataSource();
    pool.setURL("jdbc:h2:mem:credential-removal;DB_CLOSE_DELAY=-1");
    CountDownLatch ran = new CountDownLatch(1);
    try (Jobs jobs = Jobs.builder(incumbent, FencedDataSource.of(pool)).build()) {
      jobs.scheduleTransactional(
          JobDefinition.of("orders.retired", "* * * * * *", ZoneOffset.UTC),
          (run, connection) -> ran.countDown());
      Await.until(ran);
      jobs.unschedule("orders.retired");
      long startNanos = System.nanoTime();

      assertThatThrownBy(() -> jobs.remove("orders.retired"))
          .isInstanceOfSatisfying(
              PermissionDeniedException.class,
              denial -> assertThat(denial.permission()).startsWith("incumbent:operate:"));

      assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
          .as("less than the wait for a running attempt")
          .isLessThan(Duration.ofSeconds(5));
    }
  }

  @Test
  void singleAttemptOutsideThePrefixFailsInsteadOfRetrying() {
    LeadOptions once = LeadOptions.defaults().campaign(it -> it.onlyIfVacant());
    assertThatThrownBy(
            () -> Await.answer(incumbent.lead("billing", once, leadership -> {}).finished()))
        .cause()
        .isInstanceOfSatisfying(
            PermissionDeniedException.class,
            denial -> assertThat(denial.permission()).isEqualTo("incumbent:lead:billing"));
  }
}
