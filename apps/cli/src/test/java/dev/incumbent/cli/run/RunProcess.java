package dev.incumbent.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.ClassArchive;
import dev.incumbent.cli.Main;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.DefaultSignals;
import dev.incumbent.testing.ProcessSignals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A process of the command line's own, and what it said. */
record RunProcess(Process process, Path said) implements AutoCloseable {
  private static final long BOUND_SECONDS = 60;

  /** Starts it; {@code said} is made anew. A server needs no token. */
  static RunProcess start(Path said, String... arguments) throws IOException {
    List<String> line = new ArrayList<>(commandLine());
    line.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(DefaultSignals.around(line));
    builder.environment().put("INCUMBENT_ALLOW_ALL_USERS", "true");
    builder.redirectErrorStream(true).redirectOutput(said.toFile());
    return new RunProcess(builder.start(), said);
  }

  /** The words that start the command line in a JVM of its own. */
  static List<String> commandLine() {
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "--sun-misc-unsafe-memory-access=allow",
        "--enable-native-access=ALL-UNNAMED",
        "-XX:TieredStopAtLevel=1",
        "-XX:+UseSerialGC",
        ClassArchive.option(),
        // A process that is killed leaves the library that SQLite's driver has unpacked.
        "-Dorg.sqlite.tmpdir=" + Path.of("target").toAbsolutePath(),
        "-cp",
        System.getProperty("java.class.path"),
        Main.class.getName());
  }

  int exitCode() throws InterruptedException, IOException {
    assertThat(process.waitFor(BOUND_SECONDS, TimeUnit.SECONDS)).as(text()).isTrue();
    return process.exitValue();
  }

  String text() {
    return read(said);
  }

  void awaitSaid(String words) {
    awaitIn(said, words);
  }

  /** Waits until the file is there and holds those words. */
  static void awaitIn(Path file, String words) {
    Await.until(words + " in " + file, () -> read(file).contains(words));
  }

  private static String read(Path file) {
    try {
      return Files.exists(file) ? Files.readString(file) : "";
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The process that ends the command when the leadership is over. */
  ProcessHandle watchdog() {
    return process
        .children()
        .filter(child -> child.info().command().orElse("").contains("perl"))
        .findFirst()
        .orElseThrow();
  }

  void signal(String name) {
    ProcessSignals.send(name, process.pid());
  }

  @Override
  public void close() {
    // Its watchdog ends the command with it.
    process.destroyForcibly();
  }
}
