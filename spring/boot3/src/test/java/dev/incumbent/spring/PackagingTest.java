package dev.incumbent.spring;

import static dev.incumbent.spring.stacks.PackagedApplication.PASSED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.spring.stacks.JndiTomcat;
import dev.incumbent.spring.stacks.PackagedApplication;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/** The starter where it cannot subclass the pool: in a WAR, and on the module path. */
@Tag("spring")
class PackagingTest {
  @RegisterExtension static final PostgresSchemas SCHEMAS = new PostgresSchemas();

  private static final String LIBRARIES =
      "(spring-(aop|beans|context|core|expression|jdbc|tx)"
          + "|spring-boot(-autoconfigure|-jdbc|-sql|-transaction|-persistence)?"
          + "|micrometer-(commons|observation)|commons-logging|slf4j-api|HikariCP|assertj-core"
          + "|byte-buddy|jspecify|cron-utils%s)-\\d.*";
  private static final String OURS =
      ".*/(api|core|client|(coordinators|fences)/jdbc|(recipes|spring)/\\w+)/target/(classes|[^/]*\\d\\.jar)";
  private static final String TWO_DRIVERS = "driver is in both the container and the application";

  @TempDir Path directory;

  @Test
  void fencesTomcatsJndiPool() throws Exception {
    assertThat(deploy("", "datasource")).contains(PASSED).doesNotContain("pooler", TWO_DRIVERS);
  }

  @Test
  void electionsNameADriverInBothClassLoaders() throws Exception {
    assertThat(deploy("|postgresql", "datasource"))
        .contains(TWO_DRIVERS)
        .doesNotContain("pooler", PASSED);
  }

  @Test
  void fenceNamesADriverInBothClassLoadersAndStillWorks() throws Exception {
    assertThat(deploy("|postgresql", SCHEMAS.create()))
        .contains(PASSED, TWO_DRIVERS)
        .doesNotContain("pooler");
  }

  @Test
  void fencesHikariOnTheModulePath() throws Exception {
    assemble("|postgresql");
    assertThat(
            java(
                "datasource",
                "-Dspring.datasource.url=${url}",
                "--module-path=WEB-INF/lib",
                "--add-modules=ALL-MODULE-PATH",
                "--class-path=WEB-INF/classes",
                PackagedApplication.class.getName()))
        .contains(PASSED)
        .doesNotContain("pooler", TWO_DRIVERS);
  }

  private String deploy(String moreLibraries, String coordinator) throws Exception {
    assemble(moreLibraries);
    List<String> container = new ArrayList<>(classPath());
    container.removeIf(it ->
        !new File(it)
            .getName()
            .matches("(tomcat-(embed-core|jdbc|juli)|postgresql|jakarta.annotation-api)-\\d.*"));
    container.add("WEB-INF/classes");
    return java(
        coordinator,
        "--class-path=" + String.join(File.pathSeparator, container),
        JndiTomcat.class.getName(),
        PackagedApplication.Deployed.class.getName());
  }

  private void assemble(String moreLibraries) throws Exception {
    Path lib = Files.createDirectories(directory.resolve("WEB-INF/lib"));
    for (String entry : classPath()) {
      Path path = Path.of(entry);
      String name = path.getFileName().toString();
      if (entry.matches(OURS) && Files.isDirectory(path)) {
        String jar = Files.createTempFile(lib, "incumbent", ".jar").toString();
        assertThat(
                ToolProvider.findFirst("jar")
                    .orElseThrow()
                    .run(System.out, System.err, "c0f", jar, "-C", entry, "."))
            .isZero();
      } else if (entry.matches(OURS) || name.matches(LIBRARIES.formatted(moreLibraries))) {
        Files.copy(path, lib.resolve(name));
      }
    }
    FileSystemUtils.copyRecursively(
        Path.of(getClass().getResource("stacks").toURI()),
        directory.resolve("WEB-INF/classes/dev/incumbent/spring/stacks"));
  }

  private static List<String> classPath() {
    return List.of(System.getProperty("java.class.path").split(File.pathSeparator, -1));
  }

  private String java(String coordinator, String... arguments) throws Exception {
    Path log = directory.resolve("output.log");
    ProcessBuilder java =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-Durl=" + SCHEMAS.create(),
            "-Dincumbent.coordinator=" + coordinator,
            "-Dincumbent.ttl=1m");
    java.command().addAll(List.of(arguments));
    Process process =
        java.directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      process.waitFor();
      return Files.readString(log);
    } finally {
      process.destroyForcibly();
    }
  }
}
