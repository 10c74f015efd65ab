package dev.incumbent.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.certs.CertificateAuthority;
import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A service whose credential gets a missing permission while it runs. */
@Tag("client")
class DeniedServiceTest {
  private static final LeaderTask WORK = leadership -> leadership.stopSignal().await();

  @TempDir Path directory;

  private final CertificateAuthority ca = CertificateAuthority.create();

  @Test
  void isAProblemUntilItIsAdmittedAsTheLeaderOrAStandbyOrIsClosed() throws Exception {
    String address = "127.0.0.1:" + Ports.free();
    NodeConfig.Builder config = NodeConfig.of(address, directory.resolve("data")).peers(address);
    config.raftPort(Ports.free()).bootstrap(true).credential(write("node", "incumbent:node"));
    try (Node node = Node.start(config.build())) {
      assertThat(node.awaitReady(Duration.ofMinutes(1))).isTrue();
      String uri = node.uri() + "?credential=" + write("app", "incumbent:lead:other");
      try (Incumbent rival = Incumbent.connect(node);
          Incumbent app = Incumbent.connect(uri)) {
        Candidacy leader = rival.lead("shop/held", LeadOptions.defaults().candidate("rival"), WORK);
        Await.until(() -> leader.findLeadership().isPresent());
        Candidacy vacant = app.lead("shop/vacant", WORK);
        Candidacy standby = app.lead("shop/held", WORK);
        Candidacy never = app.lead("billing", WORK);
        Await.until(() -> denied(app).equals(List.of("billing", "shop/held", "shop/vacant")));

        var _ = ca.revoke("app");
        write("app", "incumbent:lead:shop");
        write("node", "incumbent:node");

        Await.until(() -> vacant.findLeadership().isPresent());
        Await.until(() -> denied(app).equals(List.of("billing")));
        assertThat(standby.findLeadership()).isEmpty();
        never.close();
        Await.until(() -> denied(app).isEmpty());
      }
    }
  }

  private static List<String> denied(Incumbent incumbent) {
    return incumbent.coordinator().problems().stream()
        .filter(it -> it.kind() == WorkProblem.Kind.CANNOT_START)
        .filter(it -> it.cause().contains("lacks the permission"))
        .map(WorkProblem::name)
        .toList();
  }

  private Path write(String name, String permission) throws Exception {
    return Files.writeString(directory.resolve(name), ca.credential(ca.issue(name, permission)));
  }
}
