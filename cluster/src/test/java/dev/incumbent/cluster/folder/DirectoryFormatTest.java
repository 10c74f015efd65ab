package dev.incumbent.cluster.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.cluster.folder.FormedCluster.Member;
import dev.incumbent.cluster.folder.FormedCluster.Settings;
import dev.incumbent.error.RejectedException;
import dev.incumbent.time.RandomSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The byte forms of the folder's files. */
class DirectoryFormatTest {
  private static final RandomId OTHER = new RandomId(7, 8);

  @TempDir Path temporary;

  private final AtomicLong numbers = new AtomicLong();
  private final RandomSource counting = numbers::incrementAndGet;

  private DataDirectory open() throws IOException {
    return DataDirectory.open(path(), counting);
  }

  private Path path() {
    return temporary.resolve("node");
  }

  private static FormedCluster group(RandomId node) {
    return new FormedCluster(
        new RandomId(1, 2),
        new Settings(16, 60_000),
        List.of(
            new Member(node, Address.parse("127.0.0.1:7480"), Address.parse("127.0.0.1:7580"))));
  }

  private String text(String file) throws IOException {
    return Files.readString(path().resolve(file));
  }

  @Test
  void writesTheGoldenBytesOfVersionOne() throws IOException {
    try (DataDirectory folder = open()) {
      folder.join(group(folder.identity().node()));
      folder.storeStartOf(OTHER, new RandomId(9, 10));
    }
    assertGolden();
  }

  private void assertGolden() throws IOException {
    assertThat(text("node"))
        .isEqualTo(
            """
            incumbent-node 1
            node 00000000000000010000000000000002
            cluster 00000000000000010000000000000002
            settings 16 60000
            member 00000000000000010000000000000002 127.0.0.1:7480 127.0.0.1:7580
            crc32c 4e2eed1c
            """);
    assertThat(text("starts"))
        .isEqualTo(
            """
            incumbent-starts 1
            00000000000000030000000000000004
            """);
    assertThat(text("peers"))
        .isEqualTo(
            """
            incumbent-peers 1
            start 00000000000000070000000000000008 0000000000000009000000000000000a
            crc32c 43105ade
            """);
  }

  @Test
  void remembersTheBackupThatItsClusterWasRestoredFrom() throws IOException {
    FormedCluster.Copy copy =
        new FormedCluster.Copy(new RandomId(1, 2), "0123456789abcdef".repeat(4));
    try (DataDirectory folder = open()) {
      FormedCluster plain = group(folder.identity().node());
      Settings settings = plain.settings().withCopy(Optional.of(copy));
      folder.join(new FormedCluster(plain.cluster(), settings, plain.members()));
    }

    assertThat(text("node"))
        .contains(
            "settings 16 60000\ncopy 00000000000000010000000000000002 "
                + copy.digest()
                + "\nmember ");
    try (DataDirectory folder = open()) {
      assertThat(folder.identity().group().orElseThrow().settings().copy()).hasValue(copy);
    }
  }

  /** A cluster that was restored by a program without formations: it keeps its Raft group. */
  @Test
  void readsWhatEarlierProgramsWroteOfARestoredCluster() throws IOException {
    open().close();
    Files.writeString(
        path().resolve("node"),
        """
        incumbent-node 1
        node 00000000000000010000000000000002
        cluster 00000000000000030000000000000004
        settings 16 60000
        copy 00000000000000030000000000000004 %s
        member 00000000000000010000000000000002 127.0.0.1:7480 127.0.0.1:7580
        crc32c 8d5aad96
        """
            .formatted("0123456789abcdef".repeat(4)));
    try (DataDirectory folder = open()) {
      FormedCluster group = folder.identity().group().orElseThrow();
      assertThat(group.cluster()).isEqualTo(new RandomId(3, 4));
      assertThat(group.formation()).isEqualTo(group.cluster());
      assertThat(group.settings().copy().orElseThrow().offset()).isEqualTo(1L << 32);
    }
  }

  @Test
  void writesTheOffsetOfARestoreAsVersionFour() throws IOException {
    FormedCluster.Copy copy = new FormedCluster.Copy(new RandomId(1, 2), "ab".repeat(32), 1L << 40);
    try (DataDirectory folder = open()) {
      FormedCluster plain = group(folder.identity().node());
      Settings settings = plain.settings().withCopy(Optional.of(copy));
      folder.join(new FormedCluster(plain.cluster(), settings, plain.members()));
    }

    assertThat(text("node"))
        .startsWith("incumbent-node 4\n")
        .contains(copy.digest() + "\noffset 1099511627776\nmember ");
    try (DataDirectory folder = open()) {
      assertThat(folder.identity().group().orElseThrow().settings().copy()).hasValue(copy);
    }
  }

  @Test
  void writesAFormationOfItsOwnAsVersionTwo() throws IOException {
    FormedCluster joined;
    try (DataDirectory folder = open()) {
      FormedCluster plain = group(folder.identity().node());
      joined =
          new FormedCluster(plain.cluster(), new RandomId(5, 6), plain.settings(), plain.members());
      folder.join(joined);
    }
    assertThat(text("node"))
        .isEqualTo(
            """
            incumbent-node 2
            node 00000000000000010000000000000002
            cluster 00000000000000010000000000000002
            formation 00000000000000050000000000000006
            settings 16 60000
            member 00000000000000010000000000000002 127.0.0.1:7480 127.0.0.1:7580
            crc32c ea1448bb
            """);
    try (DataDirectory folder = open()) {
      assertThat(folder.identity().group()).contains(joined);
    }
  }

  @ParameterizedTest
  @CsvSource({"node, 4", "starts, 1", "peers, 1"})
  void refusesAnUnknownFormatVersionByName(String file, int newest) throws IOException {
    try (DataDirectory folder = open()) {
      folder.storeStartOf(OTHER, OTHER);
    }
    Files.writeString(path().resolve(file), text(file).replaceFirst(" 1\n", " 5\n"));
    assertThatThrownBy(this::open)
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining(path().resolve(file).toString())
        .hasMessageContaining("format version 5")
        .hasMessageContaining("supports version " + newest);
  }

  @ParameterizedTest
  @ValueSource(strings = {"node", "peers"})
  void refusesADamagedFile(String file) throws IOException {
    try (DataDirectory folder = open()) {
      folder.storeStartOf(OTHER, OTHER);
    }
    Files.writeString(path().resolve(file), text(file).replace("0000008", "0000009"));
    Files.writeString(path().resolve(file), text(file).replace("0000002\n", "0000003\n"));
    assertThatThrownBy(this::open)
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("damaged");
  }
}
