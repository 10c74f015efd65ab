package dev.incumbent.cli;

import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Finds the command or option that a mistyped argument probably meant. */
final class Suggestions {
  private Suggestions() {}

  /** The closest name to the first argument that {@code command} did not recognize. */
  static Optional<String> forUnmatched(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    return command.getUnmatchedArguments().stream()
        .findFirst()
        .map(it -> it.replaceFirst("(?s)=.*", ""))
        .flatMap(it ->
            closest(it, (it.startsWith("-") ? spec.optionsMap() : spec.subcommands()).keySet()));
  }

  private static Optional<String> closest(String typed, Set<String> names) {
    int allowed = Math.min(2, typed.length() / 3);
    return names.stream()
        .filter(name -> !name.equals(typed) && distance(typed, name, allowed) <= allowed)
        .min(Comparator.comparingInt(name -> distance(typed, name, allowed)));
  }

  /** Counts insertions, deletions, substitutions and transpositions, up to {@code limit + 1}. */
  private static int distance(String a, String b, int limit) {
    if (a.isEmpty() || b.isEmpty()) {
      return a.length() + b.length();
    }
    if (a.charAt(0) == b.charAt(0)) {
      return distance(a.substring(1), b.substring(1), limit);
    }
    if (limit == 0) {
      return 1;
    }
    boolean swapped = a.startsWith(b.substring(0, 1), 1) && b.startsWith(a.substring(0, 1), 1);
    int skip = swapped ? 2 : 1;
    int replaced = distance(a.substring(skip), b.substring(skip), limit - 1);
    int deleted = distance(a.substring(1), b, limit - 1);
    return 1 + Math.min(replaced, Math.min(deleted, distance(a, b.substring(1), limit - 1)));
  }
}
