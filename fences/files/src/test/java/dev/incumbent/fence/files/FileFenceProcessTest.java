package dev.incumbent.fence.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.testing.Await;
import dev.incumbent.testing.ProcessSignals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A leader in another process that is stopped or killed at an arbitrary point of its writes. */
@Tag("files")
@Timeout(300)
class FileFenceProcessTest {
  @TempDir Path root;
  @TempDir Path scratch;

  private FileFence fence;
  private Process child;

  @BeforeEach
  void create() {
    fence = FileFence.of(root);
    fence.create(FileScope.SPACE);
  }

  @AfterEach
  void kill() throws InterruptedException {
    child.destroyForcibly().waitFor();
  }

  @Test
  void s3_stoppedLeaderBlocksNoClaimAndWritesNothingWhenItResumes() throws Exception {
    start();
    for (long token = 1; token < 60; token += 2) {
      lead(token);
      ProcessSignals.send("STOP", child.pid());
      fence.claim(FileScope.claim(token + 1));
      String state = Files.readString(root.resolve("state"));
      List<String> records = FileScope.records(fence);
      ProcessSignals.send("CONT", child.pid());
      awaitLine("ended " + token);
      assertThat(Files.readString(root.resolve("state"))).isEqualTo(state);
      assertThat(FileScope.records(fence)).isEqualTo(records);
      assertIntact();
    }
  }

  @Test
  void s3_killedLeaderLosesNothingAcknowledgedAndLeavesNothingBehind() throws Exception {
    for (long token = 1; token < 12; token += 2) {
      start();
      lead(token);
      kill();
      fence.claim(FileScope.claim(token + 1));
      assertIntact();
    }
  }

  @Test
  void claimsAfterALeaderWhoseStagingDirectoryItCannotRead() throws Exception {
    fence.claim(FileScope.claim(1));
    Path stage = LocalFiles.list(new FenceDirectory(root).staging()).getFirst();
    Files.setPosixFilePermissions(stage, Set.of());
    if (FileScope.isRoot(root)) {
      start("setpriv", "--bounding-set=-dac_override,-dac_read_search");
    } else {
      start();
    }
    lead(2);
    assertThat(stage).doesNotExist();
  }

  private void assertIntact() throws IOException {
    String state = Files.readString(root.resolve("state"));
    String value = state.substring(0, state.indexOf(';') + 1);
    assertThat(state).isEqualTo(value.repeat(WriterProcess.REPEATS));
    assertThat(FileScope.records(fence))
        .doesNotHaveDuplicates()
        .containsSubsequence(lines().stream().filter(it -> !it.startsWith("ended")).toList());
    List<Path> stages = LocalFiles.list(new FenceDirectory(root).staging());
    assertThat(stages).hasSize(1);
    assertThat(stages.getFirst()).isEmptyDirectory();
  }

  private void start(String... wrapper) throws IOException {
    List<String> command = new ArrayList<>(List.of(wrapper));
    Collections.addAll(
        command,
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1",
        "-cp",
        System.getProperty("java.class.path"),
        WriterProcess.class.getName(),
        root.toString());
    child =
        new ProcessBuilder(command)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(scratch.resolve("out").toFile()))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
  }

  private void lead(long token) throws IOException {
    child.getOutputStream().write((token + "\n").getBytes(UTF_8));
    child.getOutputStream().flush();
    awaitLine(token + "-1");
  }

  private void awaitLine(String line) {
    Await.until(line, () -> lines().contains(line));
  }

  private List<String> lines() throws IOException {
    return Files.readAllLines(scratch.resolve("out"));
  }
}
