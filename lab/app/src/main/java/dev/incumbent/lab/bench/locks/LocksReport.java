package dev.incumbent.lab.bench.locks;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.locks.LocksBenchmark.LockCase;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;

/** The result of {@code bench locks}, as a table or as JSON. */
public final class LocksReport {
  static final String ROUND_TRIPS = "round trips";
  static final String COMMITS = "commits";
  static final String THREAD_STARTS = "thread starts";
  static final String CPU = "client CPU";

  private static final String ROW = "%-20s %-6s %7s %5s %8s %15s %6s %12s %8s %14s %11s";

  /**
   * One system's result in one case.
   *
   * @param rate acquisitions per second, with the costs of one acquisition beside it
   */
  record LockResult(String system, LockCase test, Figure rate) {
    boolean isIncumbent() {
      return system.startsWith("incumbent");
    }

    double cost(String name) {
      return rate.beside(name, "").median();
    }
  }

  private final List<LockResult> results;
  private final List<String> violations;

  /**
   * @param results each of a peer's follows Incumbent's for the same case
   */
  LocksReport(List<LockResult> results, List<String> violations) {
    this.results = List.copyOf(results);
    this.violations = List.copyOf(violations);
  }

  /** The systems that lost an update, which invalidates the comparison. */
  public List<String> violations() {
    return violations;
  }

  public String text(String machine) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "locks: acquisitions per second in one process, and the costs of one. Figures are medians.");
    lines.add(
        "A ratio is Incumbent's rate divided by the peer's. Round trips and commits are PostgreSQL's.");
    lines.add(machine + "\n");
    lines.add(
        ROW.formatted(
            "",
            "body",
            "threads",
            "keys",
            "per s",
            "range",
            "ratio",
            ROUND_TRIPS,
            COMMITS,
            THREAD_STARTS,
            "CPU, µs"));
    for (int i = 0; i < results.size(); i++) {
      lines.add(row(results.get(i), ratio(i)));
    }
    lines.add(
        violations.isEmpty()
            ? "\nNo update was lost"
            : "\nFAILED: " + String.join("; ", violations));
    return String.join("\n", lines);
  }

  private static String row(LockResult result, OptionalDouble ratio) {
    Figure rate = result.rate();
    return ROW.formatted(
        result.system(),
        result.test().body(),
        result.test().threads(),
        result.test().keys(),
        number(rate.median(), 0),
        number(rate.min(), 0) + "–" + number(rate.max(), 0),
        ratio.isPresent() ? number(ratio.getAsDouble(), 2) : "",
        number(result.cost(ROUND_TRIPS), 1),
        number(result.cost(COMMITS), 1),
        number(result.cost(THREAD_STARTS), 3),
        number(result.cost(CPU), 0));
  }

  private static String number(double value, int decimals) {
    return String.format(Locale.ROOT, "%,." + decimals + "f", value);
  }

  private OptionalDouble ratio(int index) {
    LockResult result = results.get(index);
    return result.isIncumbent()
        ? OptionalDouble.empty()
        : OptionalDouble.of(results.get(index - 1).rate().median() / result.rate().median());
  }

  public JsonObject json() {
    JsonArray all = new JsonArray();
    for (int i = 0; i < results.size(); i++) {
      LockResult result = results.get(i);
      JsonObject row = new JsonObject();
      row.addProperty("system", result.system());
      row.addProperty("body", result.test().body());
      row.addProperty("threads", result.test().threads());
      row.addProperty("keys", result.test().keys());
      row.add("rate", result.rate().toJson());
      ratio(i).ifPresent(it -> row.addProperty("ratio", it));
      all.add(row);
    }
    JsonArray lost = new JsonArray();
    violations.forEach(lost::add);
    JsonObject object = new JsonObject();
    object.addProperty("benchmark", LocksBenchmark.NAME);
    object.add("results", all);
    object.add("violations", lost);
    return object;
  }
}
