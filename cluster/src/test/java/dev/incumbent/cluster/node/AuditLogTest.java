package dev.incumbent.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.certs.CertificateAuthority;
import dev.incumbent.cluster.members.ClusterMembers;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Elections;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.election.Revocation;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.hosts.Ports;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Tag("cluster")
@Isolated
@Timeout(180)
class AuditLogTest {
  private static final ElectionName ORDERS = new ElectionName("orders");

  private final Logger logger = Logger.getLogger(AuditLog.LOGGER);
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final Handler handler =
      new Handler() {
        @Override
        public void publish(LogRecord line) {
          lines.add(line.getMessage());
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };

  @BeforeEach
  void listen() {
    logger.addHandler(handler);
  }

  @AfterEach
  void stopListening() {
    logger.removeHandler(handler);
  }

  @Test
  void textFromAClientEndsNeitherAValueNorTheLine() {
    AuditLog.of("pause", "é\" peer=\"x\\\naudit\u2028\u202e{0}", "127.0.0.1:1")
        .with("election", "e".repeat(600))
        .log("done");

    assertThat(lines)
        .containsExactly(
            "audit action=pause client=\"é\\\" peer=\\\"x\\\\\\u000aaudit\\u2028\\u202e{0}\""
                + " peer=\"127.0.0.1:1\" election=\""
                + "e".repeat(512)
                + "...\" outcome=\"done\"");
  }

  @Test
  void denialsAreBoundedPerNameAndInAllAndTheRestIsCounted() {
    AtomicLong nanos = new AtomicLong();
    DenialAudit denials = new DenialAudit(nanos::get);

    IntStream.range(0, 1_000).forEach(i -> denials.log("noisy", "127.0.0.1:1", "why " + i));
    assertThat(lines).hasSize(DenialAudit.MAX_PER_NAME);
    IntStream.range(0, 1_000).forEach(i -> denials.log("name" + i, "127.0.0.1:1", "why"));
    assertThat(lines).hasSize(DenialAudit.MAX_LINES);
    nanos.addAndGet(Duration.ofMinutes(1).toNanos());
    denials.log("noisy", "127.0.0.1:1", "why");

    assertThat(lines.get(DenialAudit.MAX_PER_NAME)).contains("suppressed=\"990\"");
    assertThat(lines.get(DenialAudit.MAX_LINES)).contains("suppressed=\"810\"");
  }

  @Test
  void linesCarryTheAuthenticatedNameRegardlessOfTheLabel(@TempDir Path data) throws Exception {
    CertificateAuthority ca = CertificateAuthority.create();
    Path nodeFile = data.resolve("node.pem");
    Path opsFile = data.resolve("ops.pem");
    Files.writeString(nodeFile, ca.credential(ca.issue("node", "incumbent:node")));
    Files.writeString(opsFile, ca.credential(ca.issue("ops", "incumbent:operate:orders")));
    String address = "127.0.0.1:" + Ports.free();
    NodeConfig.Builder config = NodeConfig.of(address, data.resolve("data")).peers(address);
    config.raftPort(Ports.free()).bootstrap(true).credential(nodeFile);
    try (Node node = Node.start(config.build())) {
      assertThat(node.awaitReady(Duration.ofMinutes(1))).isTrue();
      String uri = node.uri() + "?credential=" + opsFile;
      try (Coordinator ops =
          Coordinators.connect(uri, ClientConfig.of("admin").withTtl(Duration.ofSeconds(30)))) {
        for (OperatorAct act : List.of(new OperatorAct.Pause(), new OperatorAct.RaiseFloor(5))) {
          assertThatThrownBy(() -> Await.answer(ops.elections().operate(ORDERS, act)));
        }
      }
      assertThatThrownBy(() -> ClusterMembers.of(uri).remove(address));
      assertThatThrownBy(() -> node.members().remove(address));
    }

    assertThat(lines)
        .map(line -> line.replaceFirst(" peer=\"[^\"]*\"", "").replace('"', '\''))
        .satisfiesExactly(
            it ->
                assertThat(it)
                    .startsWith("audit action=pause client='CN=ops (admin)' credential='ops'"),
            it -> assertThat(it).contains("action=denied", "credential='ops'", "--admin"),
            it -> assertThat(it).contains("action=denied", "credential='ops'", "--admin"),
            it -> assertThat(it).contains("action=member-remove", "credential='node'"));
  }

  @Test
  void theClusterLogsEachOperatorActionOnceAndNothingElse(@TempDir Path data) throws Exception {
    try (TestCluster cluster = TestCluster.steady(data, 3)) {
      cluster.startAll(true);
      ClientConfig config = ClientConfig.of("operator").withTtl(Duration.ofSeconds(30));
      try (TestSession holder = new TestSession(1, cluster.addresses()).open();
          Coordinator operator = cluster.node(0).connect(config)) {
        FencingToken token = holder.lead("orders", Revocation.AFTER_LEASE).token();
        Elections elections = operator.elections();
        Await.answer(elections.operate(ORDERS, new OperatorAct.Pause()));
        assertThatThrownBy(
                () -> Await.answer(elections.requestHandover(ORDERS, new CandidateName("b"))))
            .isInstanceOf(ExecutionException.class);
        Await.answer(elections.revoke(ORDERS, token));
        Await.answer(elections.operate(ORDERS, new OperatorAct.ConfirmDead(token)));
        Await.answer(elections.operate(ORDERS, new OperatorAct.RaiseFloor(50)));
        Await.answer(elections.operate(ORDERS, new OperatorAct.Resume()));
        Await.answer(elections.backup());
        Await.answer(elections.remove(ORDERS));
      }
    }

    String who = " client=\"operator\" peer=\"127\\.0\\.0\\.1:[0-9]+\"";
    assertThat(lines.stream().map(line -> line.replaceFirst(who, " WHO").replace('"', '\'')))
        .map(line -> line.replaceFirst("rejected: .+'", "rejected'"))
        .containsExactly(
            "audit action=pause WHO election='orders' outcome='done'",
            "audit action=handover WHO election='orders' to='b' outcome='rejected'",
            "audit action=revoke WHO election='orders' token='1' outcome='done'",
            "audit action=confirm-dead WHO election='orders' token='1' outcome='done'",
            "audit action=raise-floor WHO election='orders' above='50' forced='false'"
                + " outcome='done'",
            "audit action=resume WHO election='orders' outcome='done'",
            "audit action=backup WHO outcome='done'",
            "audit action=delete-election WHO election='orders' outcome='done'");
  }
}
