package dev.incumbent.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Everything states the POM's version. */
class VersionRulesTest {
  static final String VERSION = ProjectFiles.read("pom.xml").split("</?version>", 3)[1];

  private static final List<String> PAGES =
      ProjectFiles.list().stream().filter(file -> file.endsWith(".md")).toList();

  /** A version in a file name, in coordinates or in a Maven dependency, or the README's status. */
  private static final Pattern STATED =
      Pattern.compile(
          "(?:incumbent[a-z-]*(?:[-_: ]|@v|</artifactId>\\s*<version>)|Status\\s+Version )"
              + "(\\d+\\.\\d+\\.\\d+(?:-SNAPSHOT)?)");

  @ParameterizedTest
  @CsvSource({
    "languages/python/src/incumbent/__init__.py, __version__ = \"@\"",
    "languages/python/incumbent.py, __version__ = \"@\"",
    "languages/go/incumbent.go, const Version = \"@\"",
    "languages/node/incumbent.mjs, const VERSION = \"@\"",
    "languages/node/package.json, \"version\": \"@\"",
    "examples/spring-job/pom.xml, <incumbent.version>@</incumbent.version>",
    "examples/spring-kubernetes/pom.xml, <incumbent.version>@</incumbent.version>",
    "examples/spring-lock/pom.xml, <incumbent.version>@</incumbent.version>",
    "examples/spring-queue/pom.xml, <incumbent.version>@</incumbent.version>",
    "examples/debezium/pom.xml, <incumbent.version>@</incumbent.version>",
    "examples/external-fence/pom.xml, <incumbent.version>@</incumbent.version>",
    "examples/micronaut/pom.xml, <incumbent.version>@</incumbent.version>",
    "examples/quarkus/pom.xml, <incumbent.version>@</incumbent.version>",
    "testing/frameworks/src/test/quarkus/pom.xml, <incumbent.version>@</incumbent.version>",
    "apps/cli/src/dist/kubernetes/incumbent.yaml, image: localhost/incumbent:@"
  })
  void theClientsAndTheManifestHaveTheVersion(String file, String line) {
    assertThat(ProjectFiles.read(file).lines().map(it -> it.replaceAll("[,;]$| *#.*", "")))
        .as(file)
        .anyMatch(it -> it.endsWith(line.replace("@", VERSION)));
  }

  @Test
  void theGuideAndTheExamplesHaveTheTestedVersionsOfSpringBoot() {
    String oldest = ProjectFiles.read("pom.xml").split("</?spring-boot-3.version>", 3)[1];
    String newest = ProjectFiles.read("pom.xml").split("</?spring-boot-4.version>", 3)[1];

    assertThat(ProjectFiles.read("docs/guides/spring.md"))
        .contains(
            "Spring Boot %s to %s,".formatted(oldest, newest).replaceAll("\\.\\d+(?=[ ,])", ""));
    assertThat(
            List.of(
                "examples/external-fence/pom.xml",
                "examples/spring-job/pom.xml",
                "examples/spring-kubernetes/pom.xml",
                "examples/spring-lock/pom.xml",
                "examples/spring-queue/pom.xml"))
        .allMatch(pom -> ProjectFiles.read(pom).contains("<version>" + newest + "<"));
  }

  @Test
  void theManualStatesNoOtherVersion() {
    assertThat(stated(ProjectFiles.read("README.md"))).contains(VERSION);
    assertThat(PAGES)
        .allSatisfy(
            page -> assertThat(stated(ProjectFiles.read(page))).as(page).isSubsetOf(VERSION));
  }

  @Test
  void theChangelogHasTheVersion() {
    assertThat(ProjectFiles.read("CHANGELOG.md").lines()).contains("## " + VERSION);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "tar -xzf incumbent-9.8.7.tar.gz",
        "apt install ./incumbent_9.8.7_all.deb",
        "dev.incumbent:incumbent-fence-jdbc:9.8.7",
        "-require incumbent@v9.8.7",
        "<artifactId>incumbent-bom</artifactId>\n  <version>9.8.7</version>",
        "## Status\nVersion 9.8.7."
      })
  void findsEachWayToStateAVersion(String text) {
    assertThat(stated(text)).containsExactly("9.8.7");
  }

  private static List<String> stated(String text) {
    return STATED.matcher(text).results().map(it -> it.group(1)).toList();
  }
}
