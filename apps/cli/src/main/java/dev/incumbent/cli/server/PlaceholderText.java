package dev.incumbent.cli.server;

import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Expands {@code $NAME}, {@code ${NAME}}, {@code ${NAME:-default}} and {@code ~/} like a shell. */
final class PlaceholderText {
  private static final String NAME = "([A-Za-z_][A-Za-z0-9_]*)";
  private static final Pattern BRACED = Pattern.compile("\\$\\{" + NAME + "(?::-([^}]*))?}");
  private static final Pattern BARE = Pattern.compile("\\$" + NAME);
  private static final Pattern ANY = Pattern.compile(BRACED + "|" + BARE);

  private final Map<String, String> environment;

  PlaceholderText(Map<String, String> environment) {
    this.environment = environment;
  }

  /**
   * Returns the text with its variables expanded.
   *
   * @throws IllegalArgumentException naming a variable that is not set and has no default
   */
  String expand(String text) {
    return expand(text, ANY, this::expandDefault);
  }

  static boolean hasBareVariable(String text) {
    return BARE.matcher(text).find();
  }

  /**
   * Like {@link #expand}, but leaves {@code $NAME} as it is, as in the name of an existing data
   * directory.
   */
  String expandBraced(String text) {
    return expand(text, BRACED, UnaryOperator.identity());
  }

  private String expandDefault(String text) {
    return BARE.matcher(text).replaceAll(m -> Matcher.quoteReplacement(required(m.group(1))));
  }

  private String expand(String text, Pattern variables, UnaryOperator<String> inDefault) {
    String expanded =
        variables.matcher(text).replaceAll(m -> Matcher.quoteReplacement(value(m, inDefault)));
    return expanded.startsWith("~/") ? home() + expanded.substring(1) : expanded;
  }

  private String value(MatchResult variable, UnaryOperator<String> inDefault) {
    String name = variable.group(1) == null ? variable.group(3) : variable.group(1);
    boolean useDefault = variable.group(2) != null && environment.getOrDefault(name, "").isEmpty();
    return useDefault ? inDefault.apply(variable.group(2)) : required(name);
  }

  private String required(String name) {
    String set = environment.getOrDefault(name, "");
    if (set.isEmpty()) {
      throw new IllegalArgumentException(
          "the environment variable '"
              + name
              + "' is not set: expected a value for it, or a default as in ${"
              + name
              + ":-default}");
    }
    return set;
  }

  private String home() {
    return environment.getOrDefault("HOME", System.getProperty("user.home", ""));
  }
}
