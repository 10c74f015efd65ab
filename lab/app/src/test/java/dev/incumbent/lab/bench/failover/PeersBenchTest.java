package dev.incumbent.lab.bench.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.election.Revocation;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.Benchmarks;
import dev.incumbent.lab.bench.checks.Candidates;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.peers.PeerSystems;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Injects each fault once into the peers' real servers and clients, at their tuned settings.
 * Skipped if the launcher has not built their clients, or etcd is missing.
 */
@Tag("bench")
@Isolated("a concurrent benchmark would starve its leader of CPU")
class PeersBenchTest {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"etcd", "zookeeper"})
  void measuresACrashOfTheCoordinatorsLeader(String peer) throws InterruptedException {
    Figure figure = Figure.millis();

    try (Deployment deployment = tunedPeer(peer).open(directory)) {
      int oldLeader = deployment.awaitLeadingServer();
      new CoordinatorFaultBenchmark(ServerFault.CRASH).run(deployment, 1, figure);

      assertThat(deployment.awaitLeadingServer()).as("the leading server").isNotEqualTo(oldLeader);
    }

    assertThat(figure.min()).isPositive();
    assertThat(figure.beside("leaderships lost", "leaderships").count()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"etcd", "zookeeper"})
  void measuresAPauseAfterWhichTheOldLeaderRejoins(String peer) throws InterruptedException {
    Figure figure = Figure.millis();

    try (Deployment deployment = tunedPeer(peer).open(directory)) {
      Candidates.Leader first = deployment.candidates().awaitLeader(0);
      new PauseBenchmark(Revocation.ON_SUSPICION).run(deployment, 1, figure);
      Candidates.Leader second = deployment.candidates().awaitLeader(first.token());
      deployment.handOver(second);
      deployment.handOver(deployment.candidates().awaitLeader(second.token()));

      assertThat(first.candidate().lines()).as("what the old leader says").isNotEmpty();
    }

    assertThat(figure.min()).isPositive();
    assertThat(figure.beside("old one believes after SIGCONT", "ms").count()).isEqualTo(1);
  }

  @Test
  void connectsAllCandidatesToZooKeepersLeaderForARate() throws Exception {
    try (Deployment deployment = tunedPeer("zookeeper").openAtLeader(directory);
        Socket socket =
            new Socket("127.0.0.1", Integer.parseInt(deployment.endpoints().split(":", 2)[1]))) {
      socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));

      assertThat(socket.getInputStream())
          .asString(StandardCharsets.US_ASCII)
          .contains("Mode: leader");
      for (var candidate : deployment.candidates().active()) {
        assertThat(
                ProcessHandle.of(candidate.child().pid())
                    .orElseThrow()
                    .info()
                    .arguments()
                    .orElseThrow())
            .contains(deployment.endpoints());
      }
    }
  }

  private static ComparedSystem tunedPeer(String peer) {
    Optional<Path> jar =
        Stream.of("target/launcher", "lab/peers/target")
            .map(built -> Path.of("../..", built, "incumbent-peers.jar").toAbsolutePath())
            .filter(Files::isRegularFile)
            .findFirst();
    assumeThat(jar).as("the jar with the peers' clients").isPresent();
    try {
      return PeerSystems.require(
              Benchmarks.PAUSE, List.of(peer), System.getenv(), jar.orElseThrow())
          .get(1);
    } catch (CommandFailedException e) {
      assumeThat(e).as("whether %s is here", peer).isNull();
      throw e;
    }
  }
}
