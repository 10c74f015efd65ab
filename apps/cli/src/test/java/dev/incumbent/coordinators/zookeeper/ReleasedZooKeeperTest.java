package dev.incumbent.coordinators.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.incumbent.cli.released.Released;
import dev.incumbent.cli.released.ReleasedRecords;
import dev.incumbent.codec.Bytes;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** S-1: the nodes that released versions left in ZooKeeper come back whole. */
final class ReleasedZooKeeperTest {
  private static final String ROOT = "/incumbent";

  @ParameterizedTest
  @EnumSource(names = {"V0_2", "V0_3"})
  void opensTheNodesOfAReleasedVersion(Released release) throws Exception {
    JsonObject nodes = ReleasedRecords.dump(release, "zookeeper").getAsJsonObject();

    assertThat(children(nodes, ROOT).stream().flatMap(it -> ElectionNodes.decode(it).stream()))
        .isEqualTo(ReleasedRecords.ELECTIONS);
    ReleasedRecords.assertOpensWhole(
        release,
        "zookeeper",
        data(nodes, ROOT).toUtf8(),
        election -> {
          String parent = ROOT + "/" + ElectionNodes.encode(election);
          String version = children(nodes, parent).getFirst();
          return RecordNode.decode(version, data(nodes, parent + "/" + version));
        });
  }

  private static List<String> children(JsonObject nodes, String parent) {
    return nodes.keySet().stream()
        .filter(path -> path.startsWith(parent + "/"))
        .map(path -> path.substring(parent.length() + 1))
        .filter(name -> !name.contains("/"))
        .toList();
  }

  private static Bytes data(JsonObject nodes, String path) {
    return Bytes.copyOf(Base64.getDecoder().decode(nodes.get(path).getAsString()));
  }
}
