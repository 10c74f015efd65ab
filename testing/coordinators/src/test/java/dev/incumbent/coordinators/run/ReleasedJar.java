package dev.incumbent.coordinators.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.TimeUnit;

/**
 * The runnable jar of the last release, built from the git history and cached under {@code
 * target/}. It also contains the classes of {@code incumbent-locks}. The variable {@code
 * INCUMBENT_JAR_<commit>} names a ready jar instead.
 */
public final class ReleasedJar {
  private static final String COMMIT = "10b03c98";
  private static final String VARIABLE = "INCUMBENT_JAR_" + COMMIT;
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final Path CACHE = ROOT.resolve("testing/coordinators/target/released-" + COMMIT);
  private static final long BUILD_MINUTES = 15;

  private ReleasedJar() {}

  /** Call it from {@code BeforeAll} first, so that a build does not count against a timeout. */
  public static synchronized Path path() throws IOException, InterruptedException {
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
      run(source, "mvn", "-B", "-q", "-Pjar", "-pl", "apps/cli,recipes/locks", "-am", "package");
      String tool = Path.of(System.getProperty("java.home"), "bin", "jar").toString();
      run(
          source,
          tool,
          "-uf",
          "apps/cli/target/incumbent.jar",
          "-C",
          "recipes/locks/target/classes",
          "dev");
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
