package dev.incumbent.fence.files;

import static dev.incumbent.fence.files.FileScope.LOG;
import static dev.incumbent.fence.files.FileScope.SPACE;
import static dev.incumbent.fence.files.FileScope.claim;
import static dev.incumbent.fence.files.FileScope.records;
import static dev.incumbent.kit.fence.TestClaims.observed;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.fencing.WriterIdentity;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the kit does not cover: names, the log's format, moves and interrupted claims. */
class FileFenceTest {
  private static final TokenSpace OTHER = new TokenSpace("cluster-2", SPACE.election());

  @TempDir Path root;

  private FileFence fence;
  private FenceDirectory layout;
  private FencedDirectory five;

  @BeforeEach
  void lead() {
    fence = FileFence.of(root);
    layout = new FenceDirectory(root);
    assertThat(fence.create(SPACE)).isTrue();
    five = lead(5);
  }

  @AfterEach
  void close() {
    fence.close();
  }

  private FencedDirectory lead(long token) {
    fence.claim(claim(token));
    return fence.as(WriterIdentity.of(claim(token)));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private Path segment() throws IOException {
    return LocalFiles.list(layout.logs().resolve(LOG)).getFirst();
  }

  @Test
  void aClaimRefreshesTheDatesOfTheFencesFiles() throws IOException {
    FileTime old = FileTime.from(Instant.now().minus(Duration.ofDays(8)));
    for (Path file : regularFiles()) {
      Files.setLastModifiedTime(file, old);
    }

    lead(6);

    assertThat(regularFiles())
        .hasSize(2)
        .allSatisfy(file ->
            assertThat(Files.getLastModifiedTime(file).toInstant())
                .isAfter(old.toInstant().plus(Duration.ofDays(7))));
    assertThat(fence.findState().orElseThrow().space()).isEqualTo(SPACE);
  }

  @Test
  void refreshingTheDatesNeverRecreatesAFormerHead() throws IOException {
    lead(6);

    layout.touch(FenceDirectory.headName(WriterIdentity.of(claim(5))), SPACE);

    assertThat(LocalFiles.list(layout.heads())).hasSize(1);
  }

  private List<Path> regularFiles() throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      return all.filter(Files::isRegularFile).toList();
    }
  }

  /** A closed file stands for a full disk: each write to it fails. */
  @Test
  void aWriteErrorThatAPrintWriterHidesKeepsTheOldFile() throws IOException {
    five.replace("report", bytes("old"));

    assertThatThrownBy(() ->
            five.replace(
                "report",
                out -> {
                  out.write(bytes("first half"));
                  out.close();
                  PrintWriter hiding = new PrintWriter(out, false, UTF_8);
                  hiding.print("second half");
                  hiding.flush();
                }))
        .isInstanceOf(IOException.class);

    assertThat(root.resolve("report")).hasContent("old");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ".", "..", "../x", "/x", "a/b", ".incumbent", ".INCUMBENT", "a\0"})
  void rejectsNamesThatLeaveTheDirectory(String name) {
    Class<?> type = IllegalArgumentException.class;
    assertThatThrownBy(() -> five.replace(name, bytes("x"))).isInstanceOf(type);
    assertThatThrownBy(() -> five.append(name, bytes("x"))).isInstanceOf(type);
    assertThatThrownBy(() -> five.read(name)).isInstanceOf(type);
    assertThatThrownBy(() -> fence.readLog(name, _ -> {})).isInstanceOf(type);
  }

  @Test
  void followsNoSymbolicLink(@TempDir Path outside) throws IOException {
    Path other = Files.writeString(outside.resolve("other"), "outside");
    Files.createSymbolicLink(root.resolve("link"), other);
    assertThatThrownBy(() -> five.read("link")).isInstanceOf(IOException.class);
    five.replace("link", bytes("inside"));
    assertThat(other).hasContent("outside");
    assertThat(five.read("link")).contains(bytes("inside"));
  }

  @Test
  void keepsTheOldFileIfTheContentFails() throws IOException {
    five.replace("report", bytes("old"));
    FencedDirectory.FileContent failing =
        out -> {
          out.write(new byte[100_000]);
          throw new IOException("no more rows");
        };
    assertThatThrownBy(() -> five.replace("report", failing)).hasMessage("no more rows");
    assertThat(root.resolve("report")).hasContent("old");
    assertThat(LocalFiles.list(layout.staging()).getFirst()).isEmptyDirectory();
  }

  @Test
  void keepsThePermissionsOfAReplacedFile() throws IOException {
    five.replace("key", bytes("old"));
    Files.setPosixFilePermissions(
        root.resolve("key"), PosixFilePermissions.fromString("rw-------"));
    five.replace("key", bytes("new"));
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve("key"))))
        .isEqualTo("rw-------");
  }

  @Test
  void keepsTheOwnerAndGroupOfAReplacedFile() throws IOException {
    Path file = Files.writeString(root.resolve("key"), "old");
    if (FileScope.isRoot(root)) {
      Files.setAttribute(file, "unix:uid", 12_345);
      Files.setAttribute(file, "unix:gid", 12_346);
    }
    var before = Files.readAttributes(file, "unix:uid,gid");
    five.replace("key", bytes("new"));
    assertThat(Files.readAttributes(file, "unix:uid,gid")).isEqualTo(before);
  }

  @Test
  void s3_rejectsAReplacementAndAReadThatAClaimOvertook() {
    assertThatThrownBy(() -> five.replace("report", _ -> lead(6)))
        .isInstanceOf(StaleTokenException.class);
    assertThatThrownBy(() -> five.read("report")).isInstanceOf(StaleTokenException.class);
    assertThat(root.resolve("report")).doesNotExist();
  }

  @Test
  void s3_neverAcknowledgesAnAppendBeyondTheSeal() throws IOException {
    five.append(LOG, bytes("acknowledged"));
    FencedDirectory overtaken = fence.as(WriterIdentity.of(observed(claim(5), () -> lead(6))));
    assertThatThrownBy(() -> overtaken.append(LOG, bytes("late")))
        .isInstanceOf(OutcomeUnknownException.class);
    assertThat(records(fence)).containsExactly("acknowledged");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void s3_createsNoSegmentAfterTheClaim(int check) throws IOException {
    FencedDirectory overtaken =
        fence.as(WriterIdentity.of(observed(claim(5), at(check, () -> lead(6)))));
    assertThatThrownBy(() -> overtaken.append(LOG, bytes("late")))
        .isInstanceOf(StaleTokenException.class);
    assertThat(LocalFiles.list(layout.logs().resolve(LOG))).isEmpty();
  }

  private static Runnable at(int call, Runnable action) {
    AtomicInteger calls = new AtomicInteger();
    return () -> {
      if (calls.incrementAndGet() == call) {
        action.run();
      }
    };
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
  void s3_completesTheWorkOfAClaimThatDied(int step) throws IOException {
    five.append(LOG, bytes("five"));
    Runnable dies =
        () -> {
          throw new IllegalStateException("died");
        };
    assertThatThrownBy(() -> fence.claim(observed(claim(6), at(step, dies)))).hasMessage("died");
    lead(10).append(LOG, bytes("ten"));
    assertThat(records(fence)).containsExactly("five", "ten");
    assertThat(LocalFiles.list(layout.staging())).hasSize(1);
    assertThat(LogSegments.openSegment(layout.logs().resolve(LOG), 5)).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 11, 12, 15, -6, -16, -40})
  void skipsATornLastRecord(int size) throws IOException {
    five.append(LOG, bytes("whole"));
    byte[] torn =
        size < 0 ? new byte[-size] : Arrays.copyOf(LogSegments.encode(bytes("torn")), size);
    Files.write(segment(), torn, StandardOpenOption.APPEND);
    lead(6).append(LOG, bytes("next"));
    assertThat(records(fence)).containsExactly("whole", "next");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3, 5, 9, 13})
  void reportsDamageBeforeTheLastRecord(int offset) throws IOException {
    five.append(LOG, bytes("first"));
    five.append(LOG, bytes("second"));
    byte[] content = Files.readAllBytes(segment());
    content[offset] ^= 1;
    Files.write(segment(), content);
    assertThatThrownBy(() -> records(fence)).hasMessageContaining("is damaged at byte 0");
  }

  @Test
  void reportsASealedSegmentThatWasTruncated() throws IOException {
    five.append(LOG, bytes("first"));
    lead(6);
    Files.write(segment(), new byte[0]);
    assertThatThrownBy(() -> records(fence)).hasMessageContaining("is damaged");
  }

  @Test
  void limitsTheSizeOfARecord() {
    assertThatThrownBy(() -> five.append(LOG, new byte[LogSegments.MAX_RECORD_BYTES + 1]))
        .hasMessageContaining("too large");
  }

  @Test
  void rejectsASecondAppenderOfOneLeadership() throws IOException {
    five.append(LOG, bytes("first"));
    FencedDirectory second = FileFence.of(root).as(WriterIdentity.of(claim(5)));
    assertThatThrownBy(() -> second.append(LOG, bytes("second")))
        .isInstanceOf(RejectedException.class);
    assertThat(records(fence)).containsExactly("first");
  }

  @Test
  void s1_moveExcludesTheLeaderAndSetsAFloor() throws IOException {
    five.append(LOG, bytes("five"));
    Duration minute = Duration.ofMinutes(1);
    assertThatThrownBy(() -> fence.move(OTHER, OptionalLong.of(5), minute))
        .isInstanceOf(RejectedException.class);
    assertThat(fence.move(OTHER, OptionalLong.empty(), minute)).isEqualTo(6);
    assertThat(fence.move(OTHER, OptionalLong.of(6), minute)).isEqualTo(6);
    assertThat(fence.findState().orElseThrow().isMovedTo(OTHER, 6)).isTrue();
    assertThat(segment().toString()).endsWith(".sealed");
    assertThatThrownBy(() -> five.replace("x", bytes("x"))).isInstanceOf(RejectedException.class);
  }

  @Test
  void createsAFenceOnlyOnce() {
    assertThat(fence.create(SPACE)).isFalse();
    assertThatThrownBy(() -> fence.create(OTHER)).isInstanceOf(RejectedException.class);
    assertThat(fence.findState().orElseThrow().token()).isEqualTo(5);
  }

  @Test
  void s1_recreatesALostFenceAboveItsLogs() throws IOException {
    five.append(LOG, bytes("five"));
    Files.delete(LocalFiles.list(layout.heads()).getFirst());
    assertThat(fence.create(SPACE)).isTrue();
    assertThatThrownBy(() -> lead(5)).isInstanceOf(StaleTokenException.class);
    assertThat(segment().toString()).endsWith(".sealed");
  }

  @Test
  void rejectsAClaimIfARestoreLeftTwoHeads() throws IOException {
    Files.createFile(layout.heads().resolve(FenceDirectory.headName(SPACE, 3, "")));
    assertThatThrownBy(() -> lead(6)).hasMessageContaining("has several files");
  }

  @Test
  void stopsALeaderWhoseStagingDirectoryWasDeleted() throws IOException {
    Files.delete(LocalFiles.list(layout.staging()).getFirst());
    assertThatThrownBy(() -> five.replace("x", bytes("x")))
        .isInstanceOf(LeadershipLostException.class);
  }

  @Test
  void rejectsNetworkFileSystems() {
    for (String type : List.of("nfs", "nfs4", "cifs", "fuse.sshfs", "9p")) {
      assertThatThrownBy(() -> LocalFiles.requireLocal(root, type)).hasMessageContaining(type);
    }
    List.of("ext4", "xfs", "overlay", "tmpfs").forEach(it -> LocalFiles.requireLocal(root, it));
  }

  @Test
  void judgesTheFileSystemThatIsMountedLast() {
    String table =
        """
        40 31 0:40 / /mnt/my\\040share rw shared:9 - nfs4 server:/export rw
        20 1 8:1 / / rw shared:1 - ext4 /dev/sda1 rw
        31 20 0:31 / /mnt/my\\040share rw shared:8 - autofs systemd-1 rw
        50 20 0:50 / /data/hidden rw - xfs /dev/sdb1 rw
        51 20 0:51 / /data rw - cifs //server/data rw
        52 51 0:52 / /data/local rw - tmpfs tmpfs rw
        """;
    Map.of(
            "/mnt/my share", "nfs4",
            "/mnt/my share/reports", "nfs4",
            "/mnt/my shared", "ext4",
            "/data/hidden/reports", "cifs",
            "/data/local/reports", "tmpfs")
        .forEach((path, type) ->
            assertThat(LocalFiles.mountedType(Path.of(path), table)).as(path).contains(type));
  }
}
