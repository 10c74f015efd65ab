package dev.incumbent.lab.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("lab")
@Tag("long")
class ElectPhaseTest {
  @TempDir private Path directory;

  @Test
  void killsTheCandidatesOfAnEarlierAttempt() throws Exception {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    Narrator narrator = new Narrator(new PrintStream(output, true, StandardCharsets.UTF_8));
    try (DemoCluster cluster = new DemoCluster(directory, Optional.empty(), narrator)) {
      cluster.open();
      new ElectPhase().run(cluster, narrator);
      DemoCluster.Leader first = cluster.awaitCurrentLeader("L-2");

      new ElectPhase().run(cluster, narrator);

      DemoCluster.Leader second = cluster.awaitCurrentLeader("L-2");
      assertThat(second.token()).isGreaterThan(first.token());
      assertThat(first.candidate().child().isAlive()).isFalse();
      assertThat(output.toString(StandardCharsets.UTF_8).lines())
          .filteredOn(line -> !line.contains("… waiting for "))
          .hasSize(2);
    }
  }
}
