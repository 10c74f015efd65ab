package dev.incumbent.cluster.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.cluster.node.NodeProcess;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Leadership;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.Leading;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes, some in processes whose syncs become slow. Node 0 is preferred, and leads. */
@Tag("members")
@Timeout(300)
@EnabledOnOs(OS.LINUX)
class SlowDiskTest {
  @TempDir Path directory;

  private final List<Process> processes = new ArrayList<>();
  private ChangingCluster cluster;

  @ParameterizedTest
  @ValueSource(ints = {900, 1_500, 999_999})
  void l3_aLeadershipOutlastsASlowRaftLeaderWhichDoesNotReturn(int syncMillis) throws Exception {
    start(1);
    String uri = "incumbent://" + String.join(",", cluster.addresses(0, 1, 2));
    try (Coordinator client = Leading.connect(uri, Duration.ofSeconds(5))) {
      Leadership leadership = Leading.within(Leading.lead(client, "worker"));

      slowDown(syncMillis);

      Await.until("another node leads", () -> cluster.view(1).ready() || cluster.view(2).ready());
      for (int i = 0; i < 5; i++) {
        Leading.awaitRenewal(leadership);
      }
      assertThat(leadership.stopSignal().cause()).isEmpty();
      assertThat(log(0)).content().contains("renewal; transferring Raft leadership");
      assertThat(LeaderPlacementTest.askAsPreferred(cluster, cluster.view(1).ready() ? 1 : 2, 0))
          .contains("less than 5 minutes ago");
    }
  }

  @Test
  void onlyWarnsIfAllNodesAreEquallySlow() throws Exception {
    start(3);
    assertOnlyWarns();
  }

  @Test
  void onlyWarnsIfAFollowerIsDown() throws Exception {
    start(1);
    cluster.stop(2);
    assertOnlyWarns();
  }

  /** One sync fits into the election timeout of 1 to 1.5 s, but two in series do not. */
  @Test
  void l2_slowNodesElectALeaderAfterACrash() throws Exception {
    start(3);
    long before = electionsWonByOthers();
    slowDown(800);

    processes.getFirst().destroyForcibly();

    Await.until("another node leads", () -> electionsWonByOthers() > before);
  }

  private long electionsWonByOthers() throws Exception {
    String logs = Files.readString(log(1)) + Files.readString(log(2));
    return logs.lines().filter(it -> it.contains("became the Raft leader")).count();
  }

  private void assertOnlyWarns() throws Exception {
    int before = Files.readString(log(0)).length();
    slowDown(1_500);

    Await.until(() -> Files.readString(log(0)).contains("raise election-timeout-max"));
    assertThat(Files.readString(log(0)).substring(before))
        .contains("no faster majority")
        .doesNotContain("transferring", "no longer the Raft leader");
  }

  private void start(int slowNodes) throws Exception {
    cluster = new ChangingCluster(directory);
    String library = directory.resolve("slow-disk.so").toString();
    String source = "src/test/resources/slow-disk.c";
    Process gcc = new ProcessBuilder("gcc", "-shared", "-fPIC", "-o", library, source).start();
    assertThat(gcc.waitFor()).isZero();
    for (int i = 0; i < 3; i++) {
      NodeConfig.Builder config =
          cluster.config(i).bootstrap(true).peers(cluster.addresses(0, 1, 2));
      if (i < slowNodes) {
        ProcessBuilder node = NodeProcess.builder(config.preferredLeader(i == 0).build(), log(i));
        node.environment().put("LD_PRELOAD", library);
        node.environment().put("SLOW_DISK", directory.resolve("delay").toString());
        processes.add(node.start());
      } else {
        cluster.start(i, config);
      }
    }
    for (Process process : processes) {
      assertThat(process.inputReader(StandardCharsets.UTF_8).readLine()).isEqualTo("ready");
    }
    cluster.members().moveLeader(cluster.address(0));
  }

  private void slowDown(int syncMillis) throws Exception {
    Files.write(directory.resolve("delay"), new byte[syncMillis]);
  }

  private Path log(int number) {
    return directory.resolve(number + ".log");
  }

  @AfterEach
  void stop() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
    cluster.close();
  }
}
