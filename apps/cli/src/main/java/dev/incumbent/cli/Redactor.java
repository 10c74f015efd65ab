package dev.incumbent.cli;

import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.Secrets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Removes the secrets of one command line from errors, warnings and log lines. It looks at every
 * argument, because the parser repeats one that is in the wrong place.
 */
final class Redactor implements UnaryOperator<String> {
  private static final Pattern URI_OPTION = Pattern.compile("--?(coord[a-z]*|url|fence)");
  private static final Pattern PASSWORD_OPTION = Pattern.compile("(?i)--?[a-z-]*(pass|pwd)[a-z]*");
  private static final Pattern URI = Pattern.compile("(?i)://|^jdbc:|:[^@]+@");

  private final List<CoordinatorUri> uris = new ArrayList<>();

  Redactor(Map<String, String> environment, String... arguments) {
    uris.add(CoordinatorUri.of(environment.getOrDefault(GlobalOptions.COORDINATOR_VARIABLE, "")));
    addAll(arguments);
  }

  private void addAll(String[] arguments) {
    String previous = "";
    for (String argument : arguments) {
      if (argument.startsWith("-") && argument.contains("=")) {
        String[] pair = argument.split("=", 2);
        add(pair[0], pair[1]);
      } else {
        add(previous, argument);
      }
      previous = argument;
    }
  }

  private void add(String option, String value) {
    if (PASSWORD_OPTION.matcher(option).matches()) {
      uris.add(CoordinatorUri.of("?password=" + value));
    } else if (option.equals("--check") || option.equals("--restart")) {
      // If a shell command were read as one URI, most of its words would count as secrets.
      addAll(value.split("[\\s'\"]+", -1));
    } else if (URI_OPTION.matcher(option).matches() || URI.matcher(value).find()) {
      // The agent's --fence has a name before the URI.
      uris.add(
          CoordinatorUri.of(
              option.equals("--fence") ? value.replaceFirst("^[\\w.-]+=", "") : value));
    }
  }

  @Override
  public String apply(String message) {
    String redacted = message;
    for (CoordinatorUri uri : uris) {
      redacted = uri.redact(redacted);
    }
    return Secrets.mask(redacted);
  }
}
