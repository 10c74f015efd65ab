package dev.incumbent.coordinators.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.ClassArchive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The command line as it is shipped: one jar, with a driver beside it. */
public final class RunnableJar {
  static final Path JAR = Path.of("../../apps/cli/target/incumbent.jar").toAbsolutePath();
  private static final long PATIENCE_SECONDS = 120;

  private RunnableJar() {}

  /** What a command printed, stdout and stderr together, and its exit code. */
  public record Answer(int exitCode, String text) {}

  /** The words that start it, and these behind them. */
  static List<String> line(List<String> vmOptions, List<String> arguments) {
    return line(JAR, vmOptions, arguments);
  }

  /** The same for the jar of any version. */
  static List<String> line(Path jar, List<String> vmOptions, List<String> arguments) {
    assertThat(jar).as("packed by ./verify and `mvn package`").isRegularFile();
    List<String> line = new ArrayList<>();
    line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    line.addAll(
        List.of(
            "--sun-misc-unsafe-memory-access=allow",
            "--enable-native-access=ALL-UNNAMED",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-Xmx128m"));
    line.addAll(vmOptions);
    line.addAll(List.of("-jar", jar.normalize().toString()));
    line.addAll(arguments);
    return line;
  }

  /** The option that lets it start as the launcher does, from an archive of its classes. */
  static String archived() throws Exception {
    return ClassArchive.optionFor(List.of(JAR.normalize().toString()));
  }

  /** Runs a command to its end. */
  public static Answer run(Path folder, List<String> vmOptions, String... arguments)
      throws IOException, InterruptedException {
    return run(JAR, folder, vmOptions, List.of(arguments));
  }

  static Answer run(Path jar, Path folder, List<String> vmOptions, List<String> arguments)
      throws IOException, InterruptedException {
    Path said = Files.createTempFile(folder, "said", "");
    Process process =
        new ProcessBuilder(line(jar, vmOptions, arguments))
            .redirectErrorStream(true)
            .redirectOutput(said.toFile())
            .start();
    try {
      boolean ended = process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS);
      assertThat(ended).as(() -> "still runs: " + String.join(" ", arguments)).isTrue();
      return new Answer(process.exitValue(), Files.readString(said));
    } finally {
      process.destroyForcibly();
    }
  }
}
