package dev.incumbent.lab.bench.locks;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.driver.AlternatingSlices.PairedRatio;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The result of {@code bench locks}, as tables or as JSON. */
public final class LocksReport {
  static final String NAME = "locks";
  static final String COLD = "cold";

  static final String LEGEND =
      """
      locks: acquisitions per second in one process, and the costs of one. Figures are medians.
      A ratio is Incumbent's rate divided by the peer's, slice by slice, with its 95 % interval.
      Cold is the rate early in the warm-up. used-key and new-key make the calls of a Spring request.
      PostgreSQL's costs: round trips, commits that wait for a flush, WAL and the server's CPU time.
      The client's: allocated heap, thread starts, CPU time and other callers' timeouts on a held key.\
      """;

  private static final String ROW = "%-20s %-8s %7s %5s %7s %7s %13s %19s %6s";
  private static final String CELL = " %9s";

  /**
   * One system's result in one case.
   *
   * @param rate acquisitions per second, with the costs of one acquisition beside it
   * @param ratio Incumbent's rate divided by this one; empty for Incumbent, or after one round
   * @param step the same for the preceding system, if that is another version
   */
  record LockResult(
      String system,
      LockCase test,
      Figure rate,
      Optional<PairedRatio> ratio,
      Optional<PairedRatio> step) {}

  private final List<LockResult> results;
  private final List<LockRecovery> recoveries;
  private final List<String> violations;

  /**
   * @param results the peers' results follow Incumbent's for the same case
   */
  LocksReport(List<LockResult> results, List<LockRecovery> recoveries, List<String> violations) {
    this.recoveries = List.copyOf(recoveries);
    this.results = List.copyOf(results);
    this.violations = List.copyOf(violations);
  }

  /** The systems that lost an update, which invalidates the comparison. */
  public List<String> violations() {
    return violations;
  }

  public String verdict() {
    return violations.isEmpty() ? "No update was lost" : "FAILED: " + String.join("; ", violations);
  }

  static String recoveryTable(List<LockRecovery> recoveries) {
    return "\n"
        + LockRecovery.HEADING
        + recoveries.stream().map(it -> "\n" + it.row()).collect(Collectors.joining());
  }

  static String rateTable(List<LockResult> results) {
    return "\n"
        + ROW.formatted("", "body", "threads", "keys", "latency", "per s", "range", "ratio", COLD)
        + cells(it -> it.heading)
        + results.stream().map(it -> "\n" + row(it)).collect(Collectors.joining());
  }

  private static String row(LockResult result) {
    Figure rate = result.rate();
    Figure cold = rate.beside().get(COLD);
    return ROW.formatted(
            result.system(),
            result.test().body(),
            result.test().threads(),
            result.test().work() == LockCase.LockWork.NEW_KEY ? "" : result.test().keys(),
            result.test().latency().toMillis() + " ms",
            number(rate.median(), 0),
            number(rate.min(), 0) + "–" + number(rate.max(), 0),
            result.ratio().map(PairedRatio::toString).orElse(""),
            cold == null ? "" : number(cold.median(), 0))
        + cells(it -> number(it.of(rate).median(), it.decimals))
        + result.step().map(it -> "  ratio of the row above: " + it).orElse("");
  }

  private static String cells(Function<LockCost, String> text) {
    return Stream.of(LockCost.values())
        .map(text)
        .map(CELL::formatted)
        .collect(Collectors.joining());
  }

  private static String number(double value, int decimals) {
    return String.format(Locale.ROOT, "%,." + decimals + "f", value);
  }

  public JsonObject json() {
    JsonArray all = new JsonArray();
    for (LockResult result : results) {
      JsonObject row = new JsonObject();
      row.addProperty("system", result.system());
      row.addProperty("body", result.test().body());
      row.addProperty("threads", result.test().threads());
      row.addProperty("keys", result.test().keys());
      row.addProperty("latencyMillis", result.test().latency().toMillis());
      row.addProperty("waiters", result.test().waiters());
      row.add("rate", result.rate().toJson());
      result.ratio().ifPresent(it -> row.addProperty("ratio", it.value()));
      result.ratio().ifPresent(it -> row.add("interval", it.toJson()));
      result.step().ifPresent(it -> row.add("step", it.toJson()));
      all.add(row);
    }
    JsonArray lost = new JsonArray();
    violations.forEach(lost::add);
    JsonObject object = new JsonObject();
    object.addProperty("benchmark", NAME);
    object.add("results", all);
    JsonArray recovery = new JsonArray();
    recoveries.forEach(it -> recovery.add(it.json()));
    object.add("recovery", recovery);
    object.add("violations", lost);
    return object;
  }
}
