package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("cli")
@Timeout(300)
class LargeBackupTest {
  private static final int STORE_MIB = 72;
  private static final List<String> HEAP = List.of("-Xmx64m", "-XX:+UseSerialGC");

  @TempDir Path directory;

  @Test
  void backsUpAndRestoresAStoreThatIsLargerThanTheHeap() throws Exception {
    Path online = directory.resolve("online.bak");
    Path offline = directory.resolve("offline.bak");
    try (FilledNode node = new FilledNode(directory)) {
      node.start(STORE_MIB);
      succeeds(node, "backup", online.toString(), "--timeout=60s");
      node.kill();
      succeeds(node, "backup", offline.toString(), "--data=" + node.data);

      for (Path file : List.of(online, offline)) {
        Path restored = Path.of(file + ".restored");
        succeeds(node, "restore", file.toString(), "--data=" + restored);
        assertThat(Files.size(file)).isGreaterThan((long) STORE_MIB << 20);
        assertThat(Files.mismatch(file, restored.resolve("copy"))).isEqualTo(-1);
      }
    }
  }

  @Test
  void namesTheCauseOfAFailedWriteAndLeavesNoFile() throws Exception {
    try (FilledNode node = new FilledNode(directory)) {
      node.start(2);
      assertCannotWrite("--coordinator=" + node.uri);
      node.kill();
      assertCannotWrite("--data=" + node.data);
    }
  }

  /** A limit on the size of files fails a write as a full disk does, and needs no privileges. */
  private void assertCannotWrite(String source) throws Exception {
    Path backups = Files.createTempDirectory(directory, "backups");
    Process backup =
        new ProcessBuilder(
                "sh",
                "-c",
                "ulimit -f 1000 && LC_ALL=C exec \"$@\"",
                "sh",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "backup",
                backups.resolve("file").toString(),
                "--timeout=60s",
                source)
            .redirectErrorStream(true)
            .start();
    String output = new String(backup.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(backup.waitFor()).as(output).isEqualTo(ExitCode.FAILED);
    assertThat(output)
        .contains("the backup cannot be written in " + backups + ": File too large", "enough space")
        .doesNotContain("Exception");
    assertThat(backups).isEmptyDirectory();
  }

  private static void succeeds(FilledNode node, String... arguments) throws Exception {
    CommandLineRun run = node.commands.run(HEAP, arguments);
    assertThat(run.exitCode()).as(run.err()).isZero();
  }
}
