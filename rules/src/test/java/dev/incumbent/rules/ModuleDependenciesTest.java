package dev.incumbent.rules;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Modules in {@code testing} use modules in {@code lab}, so the reverse would be a cycle between
 * the directories. Maven rejects only a cycle between modules. Any module's tests may use {@code
 * testing}.
 */
final class ModuleDependenciesTest {
  private static final Pattern MODULE = Pattern.compile("<module>(.*?)</module>");
  private static final Pattern ARTIFACT = Pattern.compile("<artifactId>(.*?)</artifactId>");
  private static final Pattern DEPENDENCY = Pattern.compile("(?s)<dependency>.*?</dependency>");

  /** The text of each POM, by the directory of its module. */
  private final Map<String, String> poms =
      MODULE
          .matcher(ProjectFiles.read("pom.xml"))
          .results()
          .map(it -> it.group(1))
          .distinct()
          .collect(toMap(it -> it, it -> ProjectFiles.read(it + "/pom.xml")));

  @Test
  void onlyTheTestsOfTheLabUseTesting() {
    assertThat(dependencies("lab/", "testing/")).isEmpty();
  }

  @Test
  void detectsALabModuleThatUsesTestingOutsideItsTests() {
    poms.put("lab/app", poms.get("lab/app").replace("<scope>test</scope>", ""));

    assertThat(dependencies("lab/", "testing/")).containsExactly("lab/app -> testing/support");
  }

  /** The dependencies of one directory's modules on another's, except those of tests. */
  private List<String> dependencies(String from, String to) {
    return modulesIn(from)
        .flatMap(user -> modulesIn(to).filter(it -> uses(user, it)).map(it -> user + " -> " + it))
        .toList();
  }

  private Stream<String> modulesIn(String directory) {
    return poms.keySet().stream().filter(it -> it.startsWith(directory)).sorted();
  }

  private boolean uses(String user, String used) {
    String pom = poms.get(used);
    String artifact = firstArtifact(pom.substring(pom.indexOf("</parent>")));
    return DEPENDENCY
        .matcher(poms.get(user))
        .results()
        .map(MatchResult::group)
        .anyMatch(it -> firstArtifact(it).equals(artifact) && !it.contains("<scope>test<"));
  }

  private static String firstArtifact(String xml) {
    return ARTIFACT.matcher(xml).results().findFirst().orElseThrow().group(1);
  }
}
