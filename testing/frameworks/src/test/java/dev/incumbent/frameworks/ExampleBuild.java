package dev.incumbent.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Builds and tests a copy of an example below {@code target}, against this build's artifacts.
 *
 * <p>{@code -Dframeworks.repository=DIRECTORY} takes the artifacts from that local Maven repository
 * instead. {@code -Dframeworks.built=true} builds nothing, and uses the example's own {@code
 * target}.
 */
public final class ExampleBuild {
  static final Path TARGET = Path.of("target").toAbsolutePath();
  private static final Path ROOT = TARGET.resolve("../../..").normalize();
  private static final Path REPOSITORY = TARGET.resolve("repository");
  private static final Pattern MODULE = Pattern.compile("<module>(.*?)</module>");
  private static final String LINK_REPOSITORY =
      "root=$PWD program=frameworks failed=2; . bin/setup.sh; need_build_tools; link_repository \"$1\"";

  private ExampleBuild() {}

  /** Returns the build's output directory. */
  static Path build(String example) throws Exception {
    return build(example, "--no-transfer-progress");
  }

  /** The same with a Maven option. One at a time, because they share Maven's downloads. */
  static synchronized Path build(String example, String option) throws Exception {
    Path sources = ROOT.resolve("examples").resolve(example);
    if (Boolean.getBoolean("frameworks.built")) {
      return sources.resolve("target");
    }
    return packageAndTest(copy(sources, example), option);
  }

  /** Builds the Quarkus example on that release. */
  static synchronized Path build(QuarkusRelease release) throws Exception {
    if (release == QuarkusRelease.NEWEST) {
      return build("quarkus");
    }
    Path copy = copy(ROOT.resolve("examples/quarkus"), "quarkus-" + release.version);
    release.adapt(copy);
    return packageAndTest(copy, "--no-transfer-progress");
  }

  private static Path copy(Path sources, String name) throws Exception {
    Path copy = TARGET.resolve(name);
    Path log = TARGET.resolve(name + "-build.log");
    run(log, "rm", "-rf", copy, REPOSITORY);
    Files.createDirectories(copy);
    run(log, "cp", "-R", sources.resolve("pom.xml"), sources.resolve("src"), copy);
    return copy;
  }

  private static Path packageAndTest(Path copy, String option) throws Exception {
    Path log = Path.of(copy + "-build.log");
    maven(log, copy, "package", option);
    assertThat(Files.readString(log))
        .as("the example's own tests")
        .containsPattern("(?m)Tests run: [1-9]\\d*, Failures: 0, Errors: 0, Skipped: 0$");
    return copy.resolve("target");
  }

  /** Runs the tests of a copy of {@code src/test/quarkus}, and returns Maven's log. */
  static synchronized String test(QuarkusRelease release) throws Exception {
    Path copy = TARGET.resolve("quarkus-tests-" + release.version);
    Path log = Path.of(copy + ".log");
    run(log, "rm", "-rf", copy, REPOSITORY);
    run(log, "cp", "-R", TARGET.resolveSibling("src/test/quarkus"), copy);
    release.adapt(copy);
    // The newest release's extensions for health and Micrometer do not resolve everywhere.
    String profile = (release == QuarkusRelease.OLDEST ? "-P" : "-P!") + "monitoring";
    maven(log, copy, "test", "--no-transfer-progress", profile);
    return Files.readString(log);
  }

  /**
   * Packages a copy of the module {@code src/test/quarkus/replica}, and returns its runnable jar.
   *
   * @param shared one of these tests' classes, which is compiled into it
   */
  static synchronized Path quarkusReplica(Class<?> shared) throws Exception {
    Path tests = TARGET.resolveSibling("src/test");
    Path copy = TARGET.resolve("quarkus-replica");
    Path log = TARGET.resolve("quarkus-replica.log");
    run(log, "rm", "-rf", copy, REPOSITORY);
    run(log, "cp", "-R", tests.resolve("quarkus"), copy);
    Path source = tests.resolve("java").resolve(shared.getName().replace('.', '/') + ".java");
    run(log, "cp", source, copy.resolve("replica/src/main/java"));
    maven(log, copy.resolve("replica"), "package", "--no-transfer-progress");
    return copy.resolve("replica/target/quarkus-app/quarkus-run.jar");
  }

  /**
   * Returns the class path of an application with these artifacts of Incumbent.
   *
   * @param bom the {@code GROUP:ARTIFACT:VERSION} that it imports
   */
  public static synchronized String resolve(String bom, String... artifacts) throws Exception {
    String parent = Files.readString(ROOT.resolve("pom.xml"));
    String name = "<groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version>";
    StringBuilder pom = new StringBuilder("<project><modelVersion>4.0.0</modelVersion>");
    pom.append(name.formatted("example", "application", "1"))
        .append("<dependencyManagement><dependencies><dependency>")
        .append(name.formatted((Object[]) bom.split(":", 3)))
        .append("<type>pom</type><scope>import</scope></dependency>")
        .append("</dependencies></dependencyManagement><dependencies>");
    for (String artifact : artifacts) {
      pom.append("<dependency>")
          .append(name.formatted("dev.incumbent", artifact, first("version", parent)))
          .append("</dependency>");
    }
    Path project = TARGET.resolve("resolved").resolve(bom.replace(':', '-'));
    Path log = TARGET.resolve("resolve.log");
    run(log, "rm", "-rf", project, REPOSITORY);
    Files.writeString(
        Files.createDirectories(project).resolve("pom.xml"), pom + "</dependencies></project>");
    String plugin =
        "org.apache.maven.plugins:maven-dependency-plugin:"
            + first("maven-dependency-plugin.version", parent);
    maven(log, project, plugin + ":copy-dependencies", "--no-transfer-progress");
    try (Stream<Path> jars = Files.list(project.resolve("target/dependency"))) {
      return String.join(File.pathSeparator, jars.map(Path::toString).sorted().toList());
    }
  }

  private static void maven(Path log, Path project, String goal, String... options)
      throws Exception {
    try {
      String given = System.getProperty("frameworks.repository");
      Object repository = given == null ? install(log) : given;
      Path maven = Path.of(System.getProperty("maven.home"), "bin", "mvn");
      Stream<Object> command =
          Stream.of(maven, "-B", "-f", project, "-Dmaven.repo.local=" + repository, goal);
      run(log, Stream.concat(command, Stream.of(options)).toArray());
    } finally {
      run(TARGET.resolve("cleanup.log"), "rm", "-rf", REPOSITORY);
    }
  }

  /**
   * Copies the POMs and jars as {@code mvn install} does. Only the jars on the class path are
   * copied, because the others may be left from an earlier build.
   */
  private static Path install(Path log) throws Exception {
    run(log, "sh", "-c", LINK_REPOSITORY, "sh", REPOSITORY);
    String parent = Files.readString(ROOT.resolve("pom.xml"));
    String version = first("version", parent);
    List<Path> classPath =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .map(Path::of)
            .toList();
    Stream<String> modules = MODULE.matcher(parent).results().map(it -> it.group(1));
    for (String module : Stream.concat(Stream.of(""), modules).toList()) {
      Path pom = ROOT.resolve(module).resolve("pom.xml");
      String artifact = first("artifactId", Files.readString(pom));
      String name = artifact + "-" + version;
      Path installed = REPOSITORY.resolve(Path.of("dev", "incumbent", artifact, version));
      Files.copy(pom, Files.createDirectories(installed).resolve(name + ".pom"));
      Path jar = pom.resolveSibling("target").resolve(name + ".jar");
      if (classPath.contains(jar)) {
        Files.copy(jar, installed.resolve(name + ".jar"));
      }
    }
    assertThat(REPOSITORY.resolve("dev/incumbent/incumbent/" + version))
        .as("The libraries are not packaged. Run ./verify frameworks")
        .isDirectoryContaining("glob:**.jar");
    return REPOSITORY;
  }

  private static String first(String element, String pom) {
    return pom.replaceFirst("(?s)<parent>.*?</parent>", "").split("</?" + element + ">", 3)[1];
  }

  private static void run(Path log, Object... command) throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(Stream.of(command).map(Object::toString).toList())
            .directory(ROOT.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    // Arguments for this build, such as -Dtest, are not meant for the example's.
    builder.environment().remove("MAVEN_ARGS");
    Process process = builder.start();
    try {
      assertThat(process.waitFor()).as("the exit code of %s; see %s", command[0], log).isZero();
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
