package dev.incumbent.rules;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Every rule of the guarantees has a test whose name starts with its id, such as {@code s3_…} for
 * S-3, or {@code s10_s11_…} for two rules. A mention in a comment does not count.
 */
final class CitationRules {
  static final String PAGE = "docs/spec.md";

  private static final Pattern RULE = Pattern.compile("(?m)^#+ ([A-Z]-\\d+)\\b");

  private static final Pattern CITATION =
      Pattern.compile("(?m)^ *(?:[a-z]+ )*void ((?:[a-z]\\d+_)+)");

  private CitationRules() {}

  /** Whether the file has tests of the product. The kits ship theirs, and this module has none. */
  static boolean hasTests(String file) {
    return file.matches("(.*/src/test|testing/[a-z]+-kit/src/main)/java/.*\\.java")
        && !file.startsWith("rules/");
  }

  static List<String> rules(String page) {
    return RULE.matcher(page).results().map(it -> it.group(1)).distinct().toList();
  }

  static List<String> faults(String page, Stream<String> sources) {
    Set<String> cited =
        sources
            .flatMap(source -> CITATION.matcher(source).results())
            .flatMap(it -> Stream.of(it.group(1).split("_")))
            .collect(Collectors.toSet());
    return rules(page).stream()
        .filter(rule -> !cited.contains(prefix(rule)))
        .map(rule ->
            "No test cites %s. Start its test's name with %s_".formatted(rule, prefix(rule)))
        .toList();
  }

  private static String prefix(String rule) {
    return rule.replace("-", "").toLowerCase(Locale.ROOT);
  }
}
