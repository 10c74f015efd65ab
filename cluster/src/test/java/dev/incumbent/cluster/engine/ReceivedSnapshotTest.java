package dev.incumbent.cluster.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.MD5FileUtil;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReceivedSnapshotTest {

  private static final UUID FIRST = new UUID(0, 1);
  private static final UUID SECOND = new UUID(0, 2);

  @TempDir Path directory;

  private final WatchedSync sync = new WatchedSync();
  private ReceivedSnapshot received;

  @BeforeEach
  void prepare() {
    received = new ReceivedSnapshot(directory.resolve("tmp"), sync);
  }

  @Test
  void isACompleteSnapshotOnDiskAfterTheLastPiece() throws IOException {
    received.add(piece(FIRST, 0, "ab", false));
    received.add(piece(FIRST, 2, "cd", true));
    SnapshotFiles.Snapshot found = new SnapshotFiles(files(FIRST), sync).newest().orElseThrow();
    assertThat(found.file()).hasContent("abcd");
    assertThat(sync.isForced(found.file())).isTrue();
    assertThat(sync.isDurable(found.file())).isTrue();
  }

  @Test
  void takesAPieceThatComesTwice() throws IOException {
    received.add(piece(FIRST, 0, "ab", false));
    received.add(piece(FIRST, 0, "ab", false));
    received.add(piece(FIRST, 2, "cd", true));
    assertThat(files(FIRST).resolve("snapshot.1_2")).hasContent("abcd");
  }

  @Test
  void refusesAPieceAfterAMissingOne() throws IOException {
    received.add(piece(FIRST, 0, "a", false));
    assertThatThrownBy(() -> received.add(piece(FIRST, 2, "cd", true)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("has 1 bytes, but the next chunk starts at offset 2");
  }

  @Test
  void refusesContentsThatAreNotWhatWasSent() throws IOException {
    received.add(piece(FIRST, 0, "ax", false));
    assertThatThrownBy(() -> received.add(piece(FIRST, 2, "cd", true)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("digest");
  }

  @Test
  void deletesWhatAnAttemptThatWasGivenUpLeft() throws IOException {
    received.add(piece(FIRST, 0, "ab", false));
    received.add(piece(SECOND, 0, "ab", false));
    assertThat(files(FIRST)).doesNotExist();
    assertThat(files(SECOND).resolve("snapshot.1_2")).hasContent("ab");
  }

  private Path files(UUID attempt) {
    return directory.resolve("tmp").resolve("snapshot-" + attempt);
  }

  /** Of a file that contains "abcd"; its name would lead out of the folder. */
  private SnapshotChunkProto piece(UUID attempt, int offset, String data, boolean done)
      throws IOException {
    Path whole = Files.writeString(directory.resolve("whole"), "abcd");
    ByteString digest =
        ByteString.copyFrom(MD5FileUtil.computeMd5ForFile(whole.toFile()).getDigest());
    return SnapshotChunkProto.newBuilder()
        .setRequestId(attempt.toString())
        .setRequestIndex(offset)
        .addFileChunks(
            FileChunkProto.newBuilder()
                .setFilename("../../snapshot.1_2")
                .setOffset(offset)
                .setData(ByteString.copyFrom(data, StandardCharsets.US_ASCII))
                .setFileDigest(digest)
                .setDone(done))
        .setDone(done)
        .build();
  }
}
