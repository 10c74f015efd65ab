package dev.incumbent.rules;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds references to files and headings that do not exist. External links are not fetched. */
final class PageLinks {
  private static final Pattern CODE = Pattern.compile("(?ms)^ *```.*?^ *```$");
  private static final Pattern LINK = Pattern.compile("]\\((?!\\w+:)([^)#\\s]*)(?:#([^)]*))?\\)");
  private static final Pattern LINK_DEFINITION =
      Pattern.compile("(?m)^\\[[^]\\n]+]: (?!\\w+:)([^#\\s]*)(?:#(\\S*))?");
  private static final Pattern MENTION =
      Pattern.compile("(?<![\\w/.])(docs/[\\w/-]+\\.md)(?:#([\\w-]+))?");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
  private static final Pattern KEPT_ANCHOR = Pattern.compile("<a id=\"([^\"]+)\"></a>");
  private static final Pattern RULE_LINK = Pattern.compile("/guarantees\\.html#([^\"]*)\"");

  /**
   * A rule's definition, to which {@code bin/site} and {@code bin/guarantees.xml} add an anchor.
   */
  private static final Pattern RULE =
      Pattern.compile("(?m)^(?:### |- \\*\\*)([A-Z]-\\d+)(?=\\*\\*| [A-Z`])");

  private final Set<String> files;
  private final Map<String, String> pages;

  /** {@code files} are all paths of the project, and {@code pages} the text of each page. */
  PageLinks(Set<String> files, Map<String, String> pages) {
    this.files = files;
    this.pages = pages;
  }

  List<String> brokenLinks(String page) {
    return Stream.of(LINK, LINK_DEFINITION)
        .flatMap(pattern -> pattern.matcher(prose(page)).results())
        .filter(link -> !exists(resolve(page, link.group(1)), link.group(2)))
        .map(link -> page + " has a broken link " + link.group())
        .toList();
  }

  /** The pages that a source file or script names by their path from the root. */
  List<String> brokenMentions(String file, String text) {
    return MENTION
        .matcher(text)
        .results()
        .filter(mention -> !exists(mention.group(1), mention.group(2)))
        .map(mention -> file + " names " + mention.group())
        .toList();
  }

  /** The links of a source file's Javadoc to rules that the guarantees do not define. */
  List<String> brokenRuleLinks(String file, String text) {
    return RULE_LINK
        .matcher(text)
        .results()
        .map(link -> link.group(1))
        .filter(id ->
            RULE.matcher(prose("docs/spec.md")).results().noneMatch(it -> it.group(1).equals(id)))
        .map(id -> file + " links to the unknown rule " + id)
        .toList();
  }

  private static String resolve(String page, String target) {
    return target.isEmpty() ? page : Path.of(page).resolveSibling(target).normalize().toString();
  }

  private boolean exists(String path, String anchor) {
    if (anchor != null) {
      return pages.containsKey(path) && anchors(path).anyMatch(anchor::equals);
    }
    return files.contains(path) || files.stream().anyMatch(file -> file.startsWith(path + "/"));
  }

  /** The anchors of a page's headings, and those that it keeps from a heading's earlier title. */
  private Stream<String> anchors(String page) {
    return Stream.concat(
        headingAnchors(page), KEPT_ANCHOR.matcher(prose(page)).results().map(it -> it.group(1)));
  }

  /** The anchors that GitHub derives from a page's headings. */
  private Stream<String> headingAnchors(String page) {
    return HEADING
        .matcher(prose(page))
        .results()
        .map(it -> it.group(1).toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N} _-]", ""))
        .map(heading -> heading.replace(' ', '-'));
  }

  private String prose(String page) {
    return CODE.matcher(pages.get(page)).replaceAll("");
  }
}
