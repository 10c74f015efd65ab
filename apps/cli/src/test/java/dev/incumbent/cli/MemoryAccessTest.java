package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.hosts.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A JVM that denies {@code sun.misc.Unsafe}. */
@Tag("cli")
@Timeout(180)
class MemoryAccessTest {
  @TempDir Path directory;

  @Test
  void aNodeThatCouldNeverElectFailsAtStartupAndCreatesNothing() throws Exception {
    Path data = directory.resolve("data");
    Path said = directory.resolve("said");
    Process server =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--sun-misc-unsafe-memory-access=deny",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "server",
                "--listen=127.0.0.1:" + Ports.free(1).getFirst(),
                "--data=" + data,
                "--bootstrap")
            .redirectErrorStream(true)
            .redirectOutput(said.toFile())
            .start();
    try {
      assertThat(server.waitFor(90, TimeUnit.SECONDS)).as(Files.readString(said)).isTrue();
    } finally {
      server.destroyForcibly();
    }

    assertThat(Files.readString(said).lines())
        .singleElement()
        .asString()
        .contains("denies access to sun.misc.Unsafe", "--sun-misc-unsafe-memory-access=allow");
    assertThat(server.exitValue()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(data).doesNotExist();
  }
}
