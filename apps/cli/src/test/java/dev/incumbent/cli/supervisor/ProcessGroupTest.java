package dev.incumbent.cli.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
@Timeout(60)
final class ProcessGroupTest {
  /** Afterwards {@code run} exits, which ends a background thread that has not acted yet. */
  @Test
  void killsBeforeItReturnsIfPerlCannotStart(@TempDir Path directory) throws Exception {
    Process command = new ProcessBuilder("setsid", "sh", "-c", "echo; exec sleep 60").start();
    try {
      assertThat(command.getInputStream().read()).isEqualTo('\n');
      String stat = Files.readString(Path.of("/proc/" + command.pid() + "/stat"));
      long startTime = Long.parseLong(stat.substring(stat.lastIndexOf(')')).split(" ", -1)[20]);

      new ProcessGroup(command.pid(), startTime)
          .kill(new Perl(directory.resolve("missing"), List.of()), List.of());
      command.destroy();

      assertThat(command.waitFor()).as("SIGKILL preceded SIGTERM").isEqualTo(128 + 9);
    } finally {
      command.destroyForcibly();
    }
  }
}
