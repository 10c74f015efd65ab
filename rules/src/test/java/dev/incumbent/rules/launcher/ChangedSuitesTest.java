package dev.incumbent.rules.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.OutputStream;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The suites and modules that {@code ./verify --changed} selects in this checkout. */
@Tag("cli")
class ChangedSuitesTest {
  @Test
  void anAdapterAffectsOnlyItsOwnSuite() throws Exception {
    assertThat(suites("coordinators/consul/src/main/java/A.java")).containsExactly("consul");
    assertThat(suites("fences/kafka/pom.xml", "fences/s3/src/main/java/A.java"))
        .containsExactly("kafka", "s3");
  }

  @Test
  void aLibraryAffectsTheSuitesOfItsDependants() throws Exception {
    assertThat(suites("fences/jdbc/src/main/java/A.java")).contains("mysql", "spring", "cli");
    assertThat(suites("api/src/main/java/A.java")).contains("kafka", "simulation", "spring");
  }

  @Test
  void aTestAffectsOnlyItsModule() throws Exception {
    assertThat(suites("recipes/incumbent/src/test/java/ATest.java")).containsExactly("client");
  }

  @Test
  void modulesWithoutASuiteAffectTheSuitesThatUseThem() throws Exception {
    assertThat(suites("apps/agent/src/main/java/A.java")).contains("cli", "languages");
    assertThat(suites("apps/monitor/src/main/java/A.java")).contains("cli", "browser");
    assertThat(suites("apps/output/src/main/java/A.java")).contains("cli", "lab");
    assertThat(suites("lab/servers/src/main/java/A.java")).contains("postgresql", "etcd");
    assertThat(suites("examples/adapter/ExampleStore.java")).containsExactly("kits");
  }

  @Test
  void aFrameworksExampleAndItsLibrariesAffectItsSuite() throws Exception {
    assertThat(suites("examples/micronaut/pom.xml", "examples/quarkus/src/main/java/A.java"))
        .containsExactly("frameworks");
    assertThat(suites("recipes/locks/src/main/java/A.java")).contains("frameworks");
  }

  @Test
  void aPageAffectsNoSuiteAndTheBuildAffectsAll() throws Exception {
    assertThat(suites("docs/spec.md", "README.md")).isEmpty();
    assertThat(suites("pom.xml")).contains("kafka", "kits", "packages", "browser");
  }

  @Test
  void suitesRunOnlyInTheChangedModuleAndItsDependants() throws Exception {
    assertThat(select("modules_to_test", "recipes/jobs/src/main/java/JobTable.java"))
        .contains("recipes/jobs", "apps/cli", "spring/boot3", "spring/boot4")
        .doesNotContain("coordinators/jdbc", "fences/jdbc", "coordinators/etcd", "cluster");
  }

  @Test
  void anAdaptersSuiteAlsoRunsInTheModulesThatBundleIt() throws Exception {
    assertThat(select("modules_to_test", "coordinators/etcd/src/main/java/A.java"))
        .contains("coordinators/etcd", "fences/etcd", "apps/cli", "testing/coordinators");
  }

  @Test
  void theStartersTestsRunUnderBothVersionsOfBoot() throws Exception {
    assertThat(select("modules_to_test", "spring/boot3/src/test/java/ATest.java"))
        .containsExactly("spring/boot3", "spring/boot4");
  }

  private static List<String> suites(String... paths) throws Exception {
    return select("affected_suites", paths);
  }

  private static List<String> select(String function, String... paths) throws Exception {
    Process shell =
        new ProcessBuilder("sh", "-c", ". bin/changed.sh && " + function)
            .directory(new File(System.getProperty("project.root")))
            .redirectErrorStream(true)
            .start();
    try (OutputStream in = shell.getOutputStream()) {
      in.write((String.join("\n", paths) + "\n").getBytes(UTF_8));
    }
    String out = new String(shell.getInputStream().readAllBytes(), UTF_8).strip();
    assertThat(shell.waitFor()).as(out).isZero();
    return out.isEmpty() ? List.of() : List.of(out.split("\\s", -1));
  }
}
