package dev.incumbent.fence.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.Leading;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The health of a standby whose pre-flight check fails. */
@Tag("http")
final class HttpFenceStandbyTest {
  private FileService service;
  private TcpProxy network;
  private Coordinator leader;
  private Coordinator standby;

  @BeforeEach
  void start(@TempDir Path root) throws Exception {
    service = new FileService(root);
    service.route("/private", _ -> new FencingResponse(401, Map.of(), ""));
    network = new TcpProxy(service.uri("/").getPort());
    network.cut();
    String uri = "mem:" + UUID.randomUUID();
    leader = Leading.connect(uri, Duration.ofMinutes(1));
    standby = Leading.connect(uri, Duration.ofMinutes(1));
    var _ = Await.answer(Leading.lead(leader, "leader"));
    Await.until("the standby has connected", () -> standby.health().canLead());
  }

  @AfterEach
  void stop() {
    standby.close();
    leader.close();
    network.close();
    service.close();
  }

  private HttpFence unreachable() {
    return HttpFence.of(
        FileService.CLIENT, URI.create("http://127.0.0.1:" + network.port() + "/fence"));
  }

  private Candidacy campaign(HttpFence... fences) {
    var config = CampaignConfig.of(Leading.ORDERS, new CandidateName("standby")).fencedBy(fences);
    return standby.campaign(config.build(), it -> it.stopSignal().await());
  }

  private void awaitOutageWhileHealthy() {
    Await.until(() -> !standby.problems().isEmpty() || !standby.health().why().isEmpty());
    assertThat(standby.health().why()).isEmpty();
    assertThat(standby.health().canLead()).isTrue();
    assertThat(standby.problems())
        .singleElement()
        .returns(WorkProblem.Kind.CANNOT_START, WorkProblem::kind)
        .returns("orders", WorkProblem::name)
        .satisfies(it -> assertThat(it.cause()).contains("127.0.0.1:" + network.port()));
  }

  @Test
  void reportsAnUnreachableServiceAsAProblemUntilItResponds() {
    var _ = campaign(unreachable());
    awaitOutageWhileHealthy();

    network.mend();

    Await.until(() -> standby.problems().isEmpty());
    assertThat(standby.health().canLead()).isTrue();
  }

  @Test
  void endsTheProblemOfAStoppedServiceWithTheCandidacy() {
    network.close();
    Candidacy candidacy = campaign(unreachable());
    awaitOutageWhileHealthy();

    candidacy.close();

    Await.until(() -> standby.problems().isEmpty());
  }

  @Test
  void cannotLeadWithAWrongSecretEvenIfAnotherServiceIsUnreachable() {
    var _ = campaign(unreachable(), HttpFence.of(FileService.CLIENT, service.uri("/private")));

    Await.until(() -> standby.health().why().contains("status 401"));

    assertThat(standby.health().canLead()).isFalse();
  }
}
