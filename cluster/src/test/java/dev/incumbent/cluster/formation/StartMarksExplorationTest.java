package dev.incumbent.cluster.formation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cluster.folder.DataDirectory;
import dev.incumbent.cluster.folder.FormedCluster;
import dev.incumbent.cluster.folder.RandomId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real folders whose marks are counted on, shown, lost on the way, delivered late and in any order,
 * between crashes at any moment and folders that are put back from copies.
 */
class StartMarksExplorationTest {
  private static final int SCHEDULES = 24;
  private static final int STEPS = 80;
  private static final List<String> FILES = List.of("node", "starts", "peers");

  @TempDir Path temporary;

  private record Shown(int from, int to, FormRequest.Show request) {}

  /** One schedule of three nodes. */
  private static final class World implements AutoCloseable {
    private final Path root;
    private final Random random;
    private final List<DataDirectory> folders = new ArrayList<>();
    private final List<Shown> network = new ArrayList<>();
    private final boolean[] isCopy = new boolean[3];
    private int copied;
    private int late;

    World(Path root, long seed) throws IOException {
      this.root = root;
      this.random = new Random(seed);
      for (int node = 0; node < 3; node++) {
        folders.add(DataDirectory.open(path(node), random::nextLong));
      }
      FormedCluster group =
          new FormedCluster(
              new RandomId(seed, 1),
              Nodes.SETTINGS,
              IntStream.range(0, 3)
                  .mapToObj(it -> Nodes.member(it, folders.get(it).identity().node()))
                  .toList());
      for (DataDirectory folder : folders) {
        folder.join(group);
      }
    }

    private Path path(int node) {
      return root.resolve("node" + node);
    }

    private Path aside(int node) {
      return root.resolve("copy" + node);
    }

    void step() throws IOException {
      int node = random.nextInt(3);
      switch (random.nextInt(12)) {
        case 0, 1, 2 -> folders.get(node).moveMark();
        case 3, 4, 5 -> show(node, (node + 1 + random.nextInt(2)) % 3);
        case 6 -> restart(node);
        case 7 -> copy(path(node), aside(node));
        case 8 -> putBack(node);
        default -> deliver();
      }
    }

    private void show(int from, int to) {
      DataDirectory folder = folders.get(from);
      FormedCluster group = folder.identity().group().orElseThrow();
      FormRequest.Header header = FormRequest.Header.of(group, group.members().get(to));
      network.add(
          new Shown(
              from,
              to,
              new FormRequest.Show(header, folder.identity().node(), true, folder.starts())));
    }

    /** Any message arrives, perhaps after later ones, and perhaps in another life of its sender. */
    private void deliver() throws IOException {
      if (network.isEmpty()) {
        return;
      }
      Shown shown = network.remove(random.nextInt(network.size()));
      FormReply reply = new StartRegister(folders.get(shown.to())).answer(shown.request());
      boolean refused = StartMarks.lacked(folders.get(shown.from()), reply).isPresent();
      late += reply instanceof FormReply.Copied && !refused ? 1 : 0;
      copied += refused ? 1 : 0;
      assertThat(refused && !isCopy[shown.from()]).as("an honest folder is refused").isFalse();
    }

    private void restart(int node) throws IOException {
      folders.get(node).close();
      folders.set(node, DataDirectory.open(path(node), random::nextLong));
    }

    private void putBack(int node) throws IOException {
      if (Files.exists(aside(node)) && random.nextInt(3) == 0) {
        folders.get(node).close();
        copy(aside(node), path(node));
        isCopy[node] = true;
        folders.set(node, DataDirectory.open(path(node), random::nextLong));
      }
    }

    private static void copy(Path from, Path to) throws IOException {
      Files.createDirectories(to);
      for (String name : FILES) {
        Files.deleteIfExists(to.resolve(name));
        if (Files.exists(from.resolve(name))) {
          Files.copy(from.resolve(name), to.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        }
      }
    }

    /** Whoever has seen more than the folder has says so. */
    void judgeCopies() throws IOException {
      for (int node = 0; node < 3; node++) {
        for (int peer = 0; peer < 3; peer++) {
          DataDirectory folder = folders.get(node);
          RandomId self = folder.identity().node();
          boolean knowsMore =
              folders
                  .get(peer)
                  .lastStartOf(self)
                  .filter(mark -> !DataDirectory.hasMark(folder.starts(), mark))
                  .isPresent();
          network.clear();
          if (peer != node) {
            show(node, peer);
            Shown shown = network.remove(0);
            FormReply reply = new StartRegister(folders.get(peer)).answer(shown.request());
            assertThat(StartMarks.lacked(folder, reply).isPresent()).isEqualTo(knowsMore);
          }
        }
      }
    }

    @Override
    public void close() throws IOException {
      for (DataDirectory folder : folders) {
        folder.close();
      }
    }
  }

  @Test
  @Tag("simulation")
  void s11_acceptsEveryGenuineDirectoryDespiteLossesDelaysAndInterruptions() throws IOException {
    int copied = 0;
    int late = 0;
    for (int seed = 0; seed < SCHEDULES; seed++) {
      try (World world = new World(temporary.resolve("seed" + seed), seed)) {
        for (int step = 0; step < STEPS; step++) {
          world.step();
        }
        world.judgeCopies();
        copied += world.copied;
        late += world.late;
      }
    }
    assertThat(copied).as("copies that were found out").isPositive();
    assertThat(late).as("answers to what was shown before the folder was counted on").isPositive();
  }
}
