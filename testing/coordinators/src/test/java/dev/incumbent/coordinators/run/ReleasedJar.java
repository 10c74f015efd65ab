package dev.incumbent.coordinators.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.TimeUnit;

/**
 * The runnable jar of a released commit, built from the git history and cached under {@code
 * target/}. A variable such as {@code INCUMBENT_JAR_d789940a} names a ready jar instead. From 0.6.0
 * on, it also contains the classes of {@code incumbent-locks}.
 */
public enum ReleasedJar {
  V0_2("7e80856c"),
  V0_3("d789940a"),
  V0_4("65062365"),
  V0_5("2f0aa298"),
  V0_6("1c662c70"),
  V0_7("7c66c5f7"),
  V0_8("ad3bf07d"),
  V0_9("502dd70a"),
  V0_10("c8d1979e"),
  V0_11("1a46070f");

  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final long BUILD_MINUTES = 15;

  private final String commit;

  ReleasedJar(String commit) {
    this.commit = commit;
  }

  /** Call it from {@code BeforeAll}, so that a build does not count against a test's timeout. */
  static void buildAll() throws IOException, InterruptedException {
    buildFrom(V0_2);
  }

  /** The same for one release and all later ones. */
  public static void buildFrom(ReleasedJar oldest) throws IOException, InterruptedException {
    for (ReleasedJar release : values()) {
      if (release.compareTo(oldest) >= 0) {
        release.path();
      }
    }
  }

  private String variable() {
    return "INCUMBENT_JAR_" + commit;
  }

  /** The soak tests share it. */
  private Path cache() {
    return ROOT.resolve("testing/coordinators/target/released-" + commit);
  }

  public synchronized Path path() throws IOException, InterruptedException {
    String ready = System.getenv().getOrDefault(variable(), "");
    if (!ready.isEmpty()) {
      Path given = ROOT.resolve(ready);
      assertThat(given).as(variable()).isRegularFile();
      return given;
    }
    Path jar = cache().resolve("incumbent.jar");
    if (!Files.exists(jar)) {
      Path source = Files.createDirectories(cache().resolve("source"));
      String archive = cache().resolve("source.tar").toString();
      run(ROOT, "git", "archive", "--output", archive, commit);
      run(source, "tar", "-xf", archive);
      boolean hasLocks = Files.exists(source.resolve("recipes/locks"));
      run(
          source,
          "mvn",
          "-B",
          "-q",
          "-Pjar",
          "-Dlint.sources=-proc:none",
          "-pl",
          hasLocks ? "apps/cli,recipes/locks" : "apps/cli",
          "-am",
          "package");
      if (hasLocks) {
        String tool = Path.of(System.getProperty("java.home"), "bin", "jar").toString();
        run(
            source,
            tool,
            "-uf",
            "apps/cli/target/incumbent.jar",
            "-C",
            "recipes/locks/target/classes",
            "dev");
      }
      Files.move(
          source.resolve("apps/cli/target/incumbent.jar"), jar, StandardCopyOption.ATOMIC_MOVE);
      // The gates must not take the old sources for the project's.
      run(cache(), "rm", "-r", "source", "source.tar");
    }
    return jar;
  }

  private void run(Path directory, String... command) throws IOException, InterruptedException {
    Path log = cache().resolve("build.log");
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
              commit, String.join(" ", command), variable(), Files.readString(log))
          .isTrue();
    } finally {
      process.destroyForcibly();
    }
  }
}
