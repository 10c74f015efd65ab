package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.certs.CertificateAuthority;
import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.hosts.Ports;
import dev.incumbent.jobs.JobRun;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Work that a credential does not permit shows in the log, the health and a meter. */
@Tag("spring")
@Isolated
class DeniedTest {
  @RegisterExtension final ConsoleLog log = new ConsoleLog();
  @TempDir Path directory;

  private final CertificateAuthority ca = CertificateAuthority.create();
  private Node node;

  @BeforeEach
  void startNode() throws Exception {
    Path file = write("node", "incumbent:node");
    String address = "127.0.0.1:" + Ports.free();
    NodeConfig.Builder config = NodeConfig.of(address, directory.resolve("data")).peers(address);
    node = Node.start(config.raftPort(Ports.free()).bootstrap(true).credential(file).build());
    assertThat(node.awaitReady(Duration.ofMinutes(1))).isTrue();
  }

  @AfterEach
  void stopNode() {
    node.close();
  }

  private Path write(String name, String permission) throws Exception {
    return Files.writeString(directory.resolve(name), ca.credential(ca.issue(name, permission)));
  }

  private Replica start(Class<?> beans, String database, String property) throws Exception {
    String uri = node.uri() + "?credential=" + write("app", "incumbent:lead:other");
    return Replica.start(
        List.of(beans), "a", Replica.memory(database), "incumbent.coordinator=" + uri, property);
  }

  private void awaitDenial(Replica replica, String election) {
    String denial = "credential 'app' lacks the permission 'lead " + election;
    ReplicaStatus status = replica.bean(ReplicaStatus.class);
    Replica.await(() -> log.text().contains(denial), "the denial is logged");
    assertThat(String.valueOf(status.details().get("why"))).contains(denial);
    assertThat(status.healthStatus()).isEqualTo("DOWN");
    assertThat(canLead(replica)).isZero();
  }

  private static double canLead(Replica replica) {
    return replica.bean(MeterRegistry.class).get("incumbent.can.lead").gauge().value();
  }

  @Test
  void leaderOnlyMethod() throws Exception {
    try (Replica replica = start(Replica.Application.class, "denied", "incumbent.ttl=20s")) {
      awaitDenial(replica, "job");
      Replica.await(
          () -> log.text().contains("did not run, because this replica may not lead"),
          "the skipped call is logged");
      assertThat(replica.bean(ReplicaStatus.class).details().get("elections"))
          .hasToString("{job={role=denied}}");
    }
  }

  @Test
  @Tag("long")
  void leaderOnlyMethodRunsOnceTheCredentialIsReplaced() throws Exception {
    try (Replica replica = start(Replica.Application.class, "permitted", "incumbent.ttl=20s")) {
      awaitDenial(replica, "job");

      var _ = ca.revoke("app");
      write("app", "incumbent:lead:job");
      write("node", "incumbent:node");

      replica.awaitLeading();
      assertThat(canLead(replica)).isOne();
    }
  }

  @Test
  void clusterJob() throws Exception {
    try (Replica replica = start(Invoices.class, "denied-job", "incumbent.ttl=20s")) {
      awaitDenial(replica, "job/invoices");
    }
  }

  @Test
  void shards() throws Exception {
    try (Replica replica =
        start(Replica.Scheduling.class, "denied-shards", "incumbent.shards.tenants.count=4")) {
      awaitDenial(replica, "tenants/member/0");
    }
  }

  static class Invoices {
    @ClusterJob(name = "invoices", cron = "* * * * * *")
    public void invoice(JobRun run) {}
  }
}
