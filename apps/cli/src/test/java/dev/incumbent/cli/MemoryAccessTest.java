package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.incumbent.hosts.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A JVM that denies {@code sun.misc.Unsafe}, which takes Java 24 or later. */
@Tag("cli")
@Timeout(180)
class MemoryAccessTest {
  private static final int FIRST_THAT_DENIES = 24;

  @TempDir Path directory;

  @Test
  void aNodeThatCouldNeverElectFailsAtStartupAndCreatesNothing() throws Exception {
    Optional<Path> java = newerJava();
    assumeTrue(java.isPresent(), "no JDK 24 or later beside this one");
    Path data = directory.resolve("data");
    Path said = directory.resolve("said");
    Process server =
        new ProcessBuilder(
                java.get().toString(),
                "--sun-misc-unsafe-memory-access=deny",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "server",
                "--listen=127.0.0.1:" + Ports.free(1).get(0),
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

  /** One that is installed where the one that runs this is. */
  private static Optional<Path> newerJava() throws IOException {
    Path own = Path.of(System.getProperty("java.home"));
    if (Runtime.version().feature() >= FIRST_THAT_DENIES) {
      return Optional.of(own.resolve("bin/java"));
    }
    try (Stream<Path> homes = Files.list(own.getParent())) {
      return homes
          .filter(home -> Files.isExecutable(home.resolve("bin/java")))
          .filter(home -> feature(home) >= FIRST_THAT_DENIES)
          .map(home -> home.resolve("bin/java"))
          .findFirst();
    }
  }

  private static int feature(Path home) {
    try (Stream<String> lines = Files.lines(home.resolve("release"))) {
      return lines
          .filter(line -> line.startsWith("JAVA_VERSION="))
          .map(line -> Runtime.Version.parse(line.replaceAll("JAVA_VERSION=|\"", "")).feature())
          .findFirst()
          .orElse(0);
    } catch (IOException e) {
      return 0;
    }
  }
}
