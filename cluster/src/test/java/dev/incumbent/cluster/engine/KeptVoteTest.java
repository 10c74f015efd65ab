package dev.incumbent.cluster.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** S-8: a full disk does not cost a node its vote. */
final class KeptVoteTest {
  private static final String FIRST = "votedFor=a\nterm=1\n";
  private static final String SECOND = "votedFor=b\nterm=2\n";

  @TempDir Path directory;
  private Path vote = Path.of("");

  @BeforeEach
  void setUp() throws IOException {
    vote = directory.resolve("raft-meta");
    replace(FIRST);
    KeptVote.keep(vote);
  }

  /** As the library does, also with what it could not write. */
  private void replace(String contents) throws IOException {
    Path written = Files.writeString(directory.resolve("written"), contents);
    Files.move(written, vote, StandardCopyOption.REPLACE_EXISTING);
  }

  @Test
  void s8_resumesFromTheLastVoteThatWasSent() throws IOException {
    replace(SECOND);
    KeptVote.keep(vote);
    KeptVote.keep(vote);
    replace("");

    assertThat(KeptVote.restore(vote)).isTrue();
    assertThat(vote).hasContent(SECOND);
  }

  @Test
  void s8_refusesToKeepAVoteThatIsNotWhole() throws IOException {
    replace("votedFor=b\n");

    assertThatThrownBy(() -> KeptVote.keep(vote)).hasMessageContaining("the disk was full");
    assertThat(KeptVote.restore(vote)).isTrue();
    assertThat(vote).hasContent(FIRST);
  }

  /** As on some memory cards and network drives; a zip file has none either. */
  @Test
  void keepsNoOlderVoteIfALinkCannotBeCreated() throws IOException {
    URI zip = URI.create("jar:" + directory.resolve("disk.zip").toUri());
    try (FileSystem disk = FileSystems.newFileSystem(zip, Map.of("create", "true"))) {
      Path file = Files.writeString(disk.getPath("raft-meta"), SECOND);
      Path older = Files.writeString(disk.getPath("raft-meta.kept"), FIRST);

      KeptVote.keep(file);

      assertThat(Files.exists(older)).isFalse();
      assertThat(Files.readString(file)).isEqualTo(SECOND);
    }
  }

  @Test
  void leavesAVoteThatIsWholeAndOneThatIsMissing() throws IOException {
    replace(SECOND);
    assertThat(KeptVote.restore(vote)).isFalse();
    assertThat(vote).hasContent(SECOND);

    Files.delete(vote);
    assertThat(KeptVote.restore(vote)).isFalse();
    assertThat(vote).doesNotExist();
  }
}
