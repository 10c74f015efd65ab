package dev.incumbent.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** The manual agrees with the code: snippets compile, links resolve, quoted messages exist. */
final class ManualTest {
  private static final Set<String> FILES = Set.copyOf(ProjectFiles.list());
  private static final Map<String, String> PAGES =
      new TreeMap<>(
          FILES.stream()
              .filter(file -> file.endsWith(".md"))
              .collect(Collectors.toMap(file -> file, ProjectFiles::read)));

  /** Headings of the troubleshooting page quote a message; … stands for a variable part. */
  private static final Pattern QUOTED_MESSAGE = Pattern.compile("(?m)^### `(.+)`$");

  private static final Pattern MARKED = Pattern.compile("(?s)// docs begin\n(.*?)\n+ *// docs end");

  @TempDir private Path classes;

  @Test
  void everyJavaSnippetCompiles() throws IOException {
    assertThat(JavaSnippets.faults(PAGES, classes)).isEmpty();
  }

  @Test
  void detectsASnippetThatCallsAMissingMethod() throws IOException {
    String page = "```java\nincumbent.close();\n```\n\n```java\nincumbent.isLeader();\n```\n";
    assertThat(JavaSnippets.faults(Map.of("a.md", page), classes))
        .singleElement()
        .asString()
        .startsWith("a.md:5: ")
        .contains("isLeader");
  }

  @Test
  void onlyTheFirstSnippetOfAGuideMustShowItsImports() throws IOException {
    String block = "```java\nLeadOptions options = null;\n```\n";
    assertThat(JavaSnippets.faults(Map.of("docs/guides/a.md", block + block), classes))
        .singleElement()
        .asString()
        .startsWith("docs/guides/a.md:1: ")
        .contains("LeadOptions");
  }

  @Test
  void detectsAWrongImportOfAStandIn() throws IOException {
    String page = "<!-- given: class Observes {} -->\n```java\nimport jakarta.cdi.Observes;\n```\n";
    assertThat(JavaSnippets.faults(Map.of("a.md", page), classes))
        .isNotEmpty()
        .allMatch(fault -> fault.contains("jakarta.cdi"));
  }

  @Test
  void everyLinkResolves() {
    assertThat(PAGES.keySet()).flatMap(new PageLinks(FILES, PAGES)::brokenLinks).isEmpty();
  }

  @Test
  void theSiteHasEveryPage() {
    assertThat(PAGES.keySet())
        .filteredOn(page -> page.startsWith("docs/") && !page.equals("docs/SUMMARY.md"))
        .allSatisfy(page ->
            assertThat(PAGES.get("docs/SUMMARY.md"))
                .contains("](" + page.substring("docs/".length()) + ")"));
  }

  @Test
  void everyPageThatTheProductNamesExists() {
    PageLinks links = new PageLinks(FILES, PAGES);
    assertThat(
            FILES.stream().filter(file -> !file.contains("/src/test/") && !PAGES.containsKey(file)))
        .flatMap(file -> links.brokenMentions(file, ProjectFiles.read(file)))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvFileSource(resources = "/manual/printed-addresses.csv")
  void anAddressThatAReleasePrintsLeadsToItsTopic(String address, String topic) {
    assertThat(new PageLinks(FILES, PAGES).brokenMentions("a release", address)).isEmpty();
    assertThat(PAGES.get(address.split("#", 2)[0])).as(address).contains(topic);
  }

  @Test
  void everyRuleThatTheJavadocLinksToExists() {
    PageLinks links = new PageLinks(FILES, PAGES);
    assertThat(FILES.stream().filter(file -> file.contains("/src/main/java/")))
        .flatMap(file -> links.brokenRuleLinks(file, ProjectFiles.read(file)))
        .isEmpty();
  }

  @Test
  void detectsAJavadocLinkToAnUnknownRule() {
    String link = "<a href=\"{@docRoot}/guarantees.html#K-99\">K-99</a>";
    assertThat(new PageLinks(FILES, PAGES).brokenRuleLinks("A.java", link))
        .containsExactly("A.java links to the unknown rule K-99");
  }

  @Test
  void detectsAMissingFileAndAMissingHeading() {
    Map<String, String> pages =
        Map.of(
            "x/a.md",
            "[1](../b.md#a-heading) [2](b.md) [3](../b.md#gone)",
            "b.md",
            "# A `heading`");
    PageLinks links = new PageLinks(pages.keySet(), pages);
    assertThat(links.brokenLinks("x/a.md"))
        .containsExactly(
            "x/a.md has a broken link ](b.md)", "x/a.md has a broken link ](../b.md#gone)");
    assertThat(links.brokenMentions("A.java", "See docs/gone.md.")).hasSize(1);
  }

  @Test
  void detectsABrokenLinkDefinition() {
    Map<String, String> pages = Map.of("a.md", "# A\n[1]: a.md#a\n[2]: gone.md\n");
    assertThat(new PageLinks(pages.keySet(), pages).brokenLinks("a.md"))
        .containsExactly("a.md has a broken link [2]: gone.md");
  }

  @Test
  void everyMessageOfTheTroubleshootingPageIsInTheSources() {
    String sources =
        FILES.stream()
            .filter(file -> file.contains("/src/main/java/"))
            .map(file -> ProjectFiles.read(file).replaceAll("\"\\s*\\+\\s*\"", ""))
            .collect(Collectors.joining());
    List<String> fragments =
        QUOTED_MESSAGE
            .matcher(PAGES.get("docs/operations/troubleshooting.md"))
            .results()
            .flatMap(message -> Pattern.compile("…").splitAsStream(message.group(1)))
            .map(String::strip)
            .toList();
    assertThat(fragments).hasSizeGreaterThan(10);
    assertThat(fragments.stream().filter(fragment -> !sources.contains(fragment))).isEmpty();
  }

  /** The quick start elects in a local file, which replicas on several hosts do not share. */
  @Test
  void theFirstSnippetOfTheReadmeIsTheQuickStartWithASharedCoordinator() {
    String source =
        ProjectFiles.read("examples/src/main/java/dev/incumbent/examples/QuickStart.java");
    String snippet = PAGES.get("README.md").split("```(java)?\n", 3)[1];

    assertThat(snippet).contains(".lead(", "Incumbent.connect(payments);");
    assertThat(source.lines().map(String::strip))
        .containsSubsequence(snippet.lines().filter(it -> !it.contains(".connect(")).toList());
  }

  @Test
  void thePagesShowTheMarkedPartsOfTheExamples() {
    List<String> marked =
        FILES.stream()
            .filter(file -> file.matches("(examples|spring)/.*\\.java"))
            .flatMap(file -> MARKED.matcher(ProjectFiles.read(file)).results())
            .map(part -> part.group(1))
            .map(String::stripIndent)
            .toList();
    String manual = String.join("\n", PAGES.values());
    assertThat(marked).isNotEmpty();
    assertThat(marked.stream().filter(code -> !manual.contains(code))).isEmpty();
  }
}
