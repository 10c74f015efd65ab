package dev.incumbent.coordinators.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.TimeUnit;

/**
 * The runnable jar of a released commit, built from the git history and cached under {@code
 * target/}. {@value #VARIABLE} names a ready jar instead.
 */
final class ReleasedJar {
  private static final String COMMIT = "7e80856c";
  private static final String VARIABLE = "INCUMBENT_RELEASED_JAR";
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final Path CACHE = Path.of("target", "released-" + COMMIT).toAbsolutePath();
  private static final long BUILD_MINUTES = 15;

  private ReleasedJar() {}

  static synchronized Path path() throws IOException, InterruptedException {
    String ready = System.getenv().getOrDefault(VARIABLE, "");
    if (!ready.isEmpty()) {
      Path given = ROOT.resolve(ready);
      assertThat(given).as(VARIABLE).isRegularFile();
      return given;
    }
    Path jar = CACHE.resolve("incumbent.jar");
    if (!Files.exists(jar)) {
      Path source = Files.createDirectories(CACHE.resolve("source"));
      String archive = CACHE.resolve("source.tar").toString();
      run(ROOT, "git", "archive", "--output", archive, COMMIT);
      run(source, "tar", "-xf", archive);
      run(source, "mvn", "-B", "-q", "-Pjar", "-pl", "apps/cli", "-am", "package");
      Files.move(
          source.resolve("apps/cli/target/incumbent.jar"), jar, StandardCopyOption.ATOMIC_MOVE);
      // The gates must not take the old sources for the project's.
      run(CACHE, "rm", "-r", "source", "source.tar");
    }
    return jar;
  }

  private static void run(Path directory, String... command)
      throws IOException, InterruptedException {
    Path log = CACHE.resolve("build.log");
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      boolean succeeded =
          process.waitFor(BUILD_MINUTES, TimeUnit.MINUTES) && process.exitValue() == 0;
      assertThat(succeeded)
          .withFailMessage(
              "Cannot build %s: '%s' failed. Fetch the full git history, or set %s to its jar.%n%s",
              COMMIT, String.join(" ", command), VARIABLE, Files.readString(log))
          .isTrue();
    } finally {
      process.destroyForcibly();
    }
  }
}
