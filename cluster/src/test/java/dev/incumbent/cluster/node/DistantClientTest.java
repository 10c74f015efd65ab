package dev.incumbent.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.hosts.Ports;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The failure detector's threshold for a real client behind a delay. */
@Tag("cluster")
@Isolated
class DistantClientTest {
  private static final Duration TTL = Duration.ofSeconds(60);
  private static final Pattern SUSPICION =
      Pattern.compile("round trip is (\\d+) ms; the threshold is (\\d+) ms");

  private final Logger log = Logger.getLogger("dev.incumbent.node");
  private final CompletableFuture<Matcher> suspicion = new CompletableFuture<>();
  private final Handler handler =
      new StreamHandler() {
        @Override
        public synchronized void publish(LogRecord line) {
          Matcher matcher = SUSPICION.matcher(line.getMessage());
          if (matcher.find()) {
            suspicion.complete(matcher);
          }
        }
      };

  /** Without a minimum, only the round trips take the threshold beyond a retransmission. */
  @ParameterizedTest
  @CsvSource({"75, 0, 792", "30, 3000, 3000"})
  void theThresholdAllowsForTheRoundTripAndTheMinimum(
      long delayMillis, long minMillis, long thresholdMillis, @TempDir Path directory)
      throws Exception {
    List<Integer> ports = Ports.free(2);
    log.addHandler(handler);
    try (TcpProxy proxy = new TcpProxy(ports.get(0));
        Node node =
            Node.start(
                NodeConfig.of("127.0.0.1:" + proxy.port(), directory.resolve("data"))
                    .bind("127.0.0.1:" + ports.get(0))
                    .raftPort(proxy.port() + ports.get(1) - ports.get(0))
                    .bootstrap(true)
                    .suspicionTimeoutMin(Duration.ofMillis(minMillis))
                    .build())) {
      assertThat(node.awaitReady(TTL)).isTrue();
      proxy.delayBy(Duration.ofMillis(delayMillis));
      try (Coordinator far = campaign(node, "far")) {
        Await.until("it has renewed for long", () -> awaitedRenewals(node, far));
        proxy.strandConnections();
        try (Coordinator other = campaign(node, "other")) {
          Matcher found = Await.answer(suspicion);

          assertThat(Long.parseLong(found.group(1))).isGreaterThanOrEqualTo(2 * delayMillis);
          assertThat(Long.parseLong(found.group(2))).isGreaterThanOrEqualTo(thresholdMillis);
          assertThat(other.nodes()).hasSize(1);
        }
      }
    } finally {
      log.removeHandler(handler);
    }
  }

  /** Renewals are 100 ms apart, and acknowledged once in 1/25 of the TTL unless a read is. */
  private static boolean awaitedRenewals(Node node, Coordinator client) throws Exception {
    Await.answer(client.store().get("any", Freshness.LINEARIZABLE));
    return Await.answer(node.status())
            .orElseThrow()
            .counters()
            .getOrDefault("renewals.acknowledged", 0L)
        > 50;
  }

  private static Coordinator campaign(Node node, String name) {
    Coordinator client = node.connect(ClientConfig.of(name).withTtl(TTL));
    client.campaign(
        CampaignConfig.of(new ElectionName("orders"), new CandidateName(name))
            .fencedBy(client.store().asFence())
            .fastFailover()
            .build(),
        it -> it.stopSignal().await());
    return client;
  }
}
