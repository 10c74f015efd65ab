package dev.incumbent.rules;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the tour of the code and all other pages must keep. A tour is worth following while its
 * files are there and few; a page is worth reading while its lines fit beside the code.
 */
final class TourRules {
  static final String PAGE = "docs/internals/tour.md";
  static final int MAX_LINE = 120;

  /** Each way by its heading, and how many files a reader may have to open on it. */
  static final Map<String, Integer> WAYS =
      new TreeMap<>(
          Map.of(
              "A `@ClusterJob` run",
              20,
              "A `@ClusterLock` call",
              20,
              "Leading over PostgreSQL",
              25,
              "A fenced transaction",
              15,
              "A task's commit",
              20,
              "The built-in cluster",
              25));

  private static final Pattern STOP =
      Pattern.compile("(?m)^\\d+\\. \\[[^]]+]\\(\\.\\./\\.\\./([^)]+)\\)\\\\$");

  private static final Pattern SOURCE = Pattern.compile("]\\(\\.\\./\\.\\./([^)]+\\.java)\\)");

  /** What nobody can cut: the target of a link, and code. */
  private static final Pattern UNCUTTABLE = Pattern.compile("(?<=])\\([^)]*\\)|`[^`]+`");

  private TourRules() {}

  /**
   * The faults of the tour.
   *
   * @param exists whether the project has the file of a path that begins at its root
   */
  static List<String> faults(String tour, Predicate<String> exists) {
    List<String> faults = new ArrayList<>();
    Set<String> sources = new TreeSet<>();
    SOURCE.matcher(tour).results().forEach(link -> sources.add(link.group(1)));
    sources.removeIf(exists);
    sources.forEach(file -> faults.add(PAGE + " names " + file + ", which does not exist"));
    WAYS.forEach((way, allowed) -> check(way, allowed, stops(tour, way), faults));
    return faults;
  }

  private static void check(String way, int allowed, List<String> stops, List<String> faults) {
    if (stops.isEmpty()) {
      faults.add("'" + way + "' names no file");
    }
    if (stops.size() > allowed) {
      faults.add("'" + way + "' has " + stops.size() + " files: allowed " + allowed);
    }
    Set<String> seen = new TreeSet<>();
    for (String file : stops) {
      if (!seen.add(file)) {
        faults.add("'" + way + "' names " + file + " twice");
      }
    }
  }

  /** The files of a way, in their order. */
  private static List<String> stops(String tour, String way) {
    int from = tour.indexOf("\n## " + way + "\n");
    if (from < 0) {
      return List.of();
    }
    int to = tour.indexOf("\n## ", from + 1);
    Matcher stop = STOP.matcher(tour.substring(from, to < 0 ? tour.length() : to));
    List<String> stops = new ArrayList<>();
    while (stop.find()) {
      stops.add(stop.group(1));
    }
    return stops;
  }

  /** Whether the file is a page that people read: the README, and what is below {@code docs}. */
  static boolean isPage(String file) {
    return file.equals("README.md") || (file.startsWith("docs/") && file.endsWith(".md"));
  }

  /** The lines of a page that are too long. In a table, what cannot be cut does not count. */
  static List<String> longLines(String file, String text) {
    List<String> faults = new ArrayList<>();
    int number = 0;
    for (String line : text.lines().toList()) {
      number++;
      String counted =
          line.startsWith("|") || line.endsWith("\\")
              ? UNCUTTABLE.matcher(line).replaceAll("")
              : line;
      int length = counted.codePointCount(0, counted.length());
      if (length > MAX_LINE) {
        faults.add(file + ":" + number + " characters: " + length + ", allowed " + MAX_LINE);
      }
    }
    return faults;
  }
}
