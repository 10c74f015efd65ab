package dev.incumbent.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** What an application can depend on is what the BOM names, and what is installed. */
final class ArtifactsTest {
  private static final String BOM = "recipes/bom/pom.xml";
  private static final Pattern MODULE =
      Pattern.compile("</parent>\\s*<artifactId>(.*?)</artifactId>");
  private static final Pattern MANAGED =
      Pattern.compile("<groupId>(.*?)</groupId>\\s*<artifactId>(.*?)</artifactId>\\s*<version>\\$");

  @Test
  void theBomNamesWhatIsInstalled() {
    String bom = ProjectFiles.read(BOM);

    assertThat(named(bom)).isEqualTo(installed());
    assertThat(named(bom.replace("<artifactId>incumbent-client<", "<artifactId>another<")))
        .isNotEqualTo(installed());
  }

  @Test
  void theBomListsNoThirdPartyArtifacts() {
    assertThat(MANAGED.matcher(ProjectFiles.read(BOM)).results().map(it -> it.group(1)).distinct())
        .containsExactly("dev.incumbent");
  }

  private static Set<String> named(String bom) {
    return new TreeSet<>(MANAGED.matcher(bom).results().map(it -> it.group(2)).toList());
  }

  private static Set<String> installed() {
    return new TreeSet<>(
        publishedModules().stream()
            .map(module -> ProjectFiles.read(module + "/pom.xml"))
            .flatMap(pom -> MODULE.matcher(pom).results())
            .map((MatchResult found) -> found.group(1))
            .toList());
  }

  /** The directories of the installed modules. */
  static List<String> publishedModules() {
    return ProjectFiles.list().stream()
        .filter(file -> file.endsWith("/pom.xml") && !file.contains("src/"))
        .filter(file -> !file.startsWith(".ci/"))
        .filter(file -> !ProjectFiles.read(file).contains("<maven.install.skip>true<"))
        .map(file -> file.substring(0, file.lastIndexOf('/')))
        .toList();
  }
}
