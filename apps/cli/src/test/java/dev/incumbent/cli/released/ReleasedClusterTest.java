package dev.incumbent.cli.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cluster.folder.DataDirectory;
import dev.incumbent.cluster.folder.FormedCluster;
import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.election.Coordinator;
import dev.incumbent.hosts.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** S-1, S-8: data folders and backups of an earlier version come back whole. */
@Timeout(180)
@Tag("cluster")
@Tag("ci")
final class ReleasedClusterTest {

  @TempDir Path directory;

  /** What the one-node cluster said, of which there is a backup, too. */
  private static List<EarlierAnswer> answersOfNode(Released release) throws Exception {
    String own = release == Released.V0_1 ? "node.jsonl" : "daily.json";
    List<EarlierAnswer> answers =
        new ArrayList<>(release.answers("nightly.json", "last-run.json", own));
    answers.add(EarlierAnswer.parse("{\"key\":\"schlüssel\",\"value\":\"wert ✓\"}"));
    answers.add(EarlierAnswer.parse("{\"election\":\"paused-one\",\"paused\":true}"));
    return answers;
  }

  private static long lastTokenOfNode(Released release) {
    return release == Released.V0_1 ? 5 : 6;
  }

  @ParameterizedTest
  @EnumSource
  void opensTheDataDirectoryOfANode(Released release) throws Exception {
    release.unpack("node.tgz", directory);
    try (MovedNodes node = MovedNodes.start(directory.resolve("node"))) {
      for (EarlierAnswer answer : answersOfNode(release)) {
        answer.assertStillGivenBy(node.uri());
      }
      assertNextTokenIsAbove(lastTokenOfNode(release), node.uri());
    }
  }

  @ParameterizedTest
  @EnumSource
  void restoresABackup(Released release) throws Exception {
    Path backup = release.copy("backup.bin", directory);
    Path data = directory.resolve("new");
    CommandLineRun restored =
        CommandLineRun.of("restore", backup.toString(), "--data", data.toString());
    assertThat(restored.exitCode()).as(restored.err()).isZero();
    List<Integer> ports = Ports.free(2);
    NodeConfig config =
        NodeConfig.of("127.0.0.1:" + ports.get(0), data)
            .raftPort(ports.get(1))
            .maxTtl(Duration.ofSeconds(1))
            .bootstrap(true)
            .build();
    try (Node node = Node.start(config)) {
      assertThat(node.awaitReady(Duration.ofSeconds(60))).isTrue();
      FormedCluster formed = DataDirectory.findIdentity(data).orElseThrow().group().orElseThrow();
      long offset = formed.settings().copy().orElseThrow().offset();
      // Until that is granted everything is held off, which the answers would show.
      assertNextTokenIsAbove(lastTokenOfNode(release) + offset, node.uri());
      for (EarlierAnswer answer : answersOfNode(release)) {
        answer.assertStillGivenBy(node.uri(), raised(answer, offset));
      }
    }
  }

  private static Map<String, JsonElement> raised(EarlierAnswer answer, long offset) {
    Map<String, JsonElement> raised = new TreeMap<>();
    if (answer.said().has("version")) {
      raised.put("version", new JsonPrimitive(answer.said().get("version").getAsLong() + offset));
    }
    return raised;
  }

  /** Its folder names the backup that its cluster goes on from. */
  @ParameterizedTest
  @EnumSource
  void opensTheDataDirectoryOfARestoredNode(Released release) throws Exception {
    release.unpack("restored.tgz", directory);
    long offset =
        switch (release) {
          case V0_1, V0_2, V0_3 -> 1L << 32;
          case V0_4 -> 7_787_126_322_994L;
          case V0_5 -> 7_825_738_888_244L;
          case V0_6 -> 7_842_134_583_994L;
          case V0_7 -> 7_871_693_690_744L;
          case V0_8 -> 7_890_136_204_744L;
          case V0_9 -> 7_910_662_773_244L;
          case V0_10 -> 7_931_406_297_244L;
          case V0_11 -> 7_964_456_007_744L;
          case V0_12 -> 7_988_834_759_244L;
          case V0_13 -> 8_072_715_653_994L;
        };
    try (MovedNodes node = MovedNodes.start(directory.resolve("restored"))) {
      assertNextTokenIsAbove(lastTokenOfNode(release) + offset, node.uri());
      for (EarlierAnswer answer : answersOfNode(release)) {
        answer.assertStillGivenBy(node.uri(), raised(answer, offset));
      }
    }
  }

  /** They crashed: each has a snapshot, a log behind it, and space for more at the log's end. */
  @ParameterizedTest
  @EnumSource
  void opensTheDataDirectoriesOfThreeNodesWithOperationsInProgress(Released release)
      throws Exception {
    release.unpack("cluster.tgz", directory);
    try (MovedNodes nodes =
        MovedNodes.start(
            directory.resolve("node1"), directory.resolve("node2"), directory.resolve("node3"))) {
      for (EarlierAnswer answer : release.answers("cluster.jsonl")) {
        answer.assertStillGivenBy(nodes.uri());
      }
      boolean endsAt9002 =
          Set.of(
                  Released.V0_3,
                  Released.V0_5,
                  Released.V0_10,
                  Released.V0_11,
                  Released.V0_12,
                  Released.V0_13)
              .contains(release);
      assertNextTokenIsAbove(endsAt9002 ? 9_002 : 9_003, nodes.uri());
    }
  }

  private static void assertNextTokenIsAbove(long last, String uri) throws Exception {
    try (Coordinator coordinator = Released.connect(uri)) {
      assertThat(Released.lead(coordinator, "next").token().value())
          .as("the first token granted on the stored data")
          .isGreaterThan(last);
    }
  }
}
