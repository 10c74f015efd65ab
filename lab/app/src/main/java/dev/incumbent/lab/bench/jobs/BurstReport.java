package dev.incumbent.lab.bench.jobs;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.lab.Figure;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** The result of {@code bench jobs-burst}, as tables or as JSON. */
public final class BurstReport {
  static final String BENCHMARK = "jobs-burst";

  private static final String ROW = "%-14s %5s %8s %8s %8s %7s %8s %12s %11s %8s %8s %14s";

  /**
   * One scheduler's result in one round of one case.
   *
   * @param lateness from each job's instant to its row, if it has one
   * @param roundTrips per run; 0 without added latency, because only the proxy counts them
   */
  record BurstResult(
      String scheduler,
      Burst burst,
      int round,
      Figure lateness,
      long doubled,
      double roundTrips,
      double serverCpuMillis,
      DatabaseLoad perRun) {
    long missed() {
      return (long) burst.count() - lateness.count();
    }

    boolean isIncumbent() {
      return scheduler.equals(ComparedScheduler.INCUMBENT.label);
    }
  }

  private final SqlDialect database;
  private final List<BurstResult> results;

  BurstReport(SqlDialect database, List<BurstResult> results) {
    this.database = database;
    this.results = List.copyOf(results);
  }

  /** Incumbent's violations. Other schedulers and versions are only reported. */
  public List<String> violations() {
    return results.stream()
        .filter(it -> it.isIncumbent() && it.missed() + it.doubled() > 0)
        .map(it -> "%s: %d missed, %d doubled".formatted(it.burst(), it.missed(), it.doubled()))
        .toList();
  }

  static String heading(SqlDialect database) {
    return "jobs-burst: one-row jobs on three replicas. Times are in ms after the instant, costs per run.\n"
        + "Round 1 is cold and the last is warm. Database: "
        + database
        + ", with a full history.";
  }

  static String table(Burst burst, List<BurstResult> results) {
    List<String> lines = new ArrayList<>();
    lines.add("\n" + burst);
    lines.add(
        ROW.formatted(
            "",
            "round",
            "first",
            "median",
            "last",
            "missed",
            "doubled",
            "round trips",
            "statements",
            "commits",
            "WAL KiB",
            "server CPU ms"));
    for (BurstResult result : results) {
      lines.add(
          ROW.formatted(
              result.scheduler(),
              result.round(),
              millis(result.lateness(), Figure::min),
              millis(result.lateness(), Figure::median),
              millis(result.lateness(), Figure::max),
              result.missed(),
              result.doubled(),
              result.roundTrips() == 0 ? "-" : cost(result.roundTrips()),
              cost(result.perRun().statements()),
              cost(result.perRun().commits()),
              cost(result.perRun().walBytes() / 1024),
              cost(result.serverCpuMillis())));
    }
    return String.join("\n", lines);
  }

  public String verdict() {
    return violations().isEmpty()
        ? "Incumbent: each job took effect exactly once"
        : "Incumbent FAILED: " + String.join("; ", violations());
  }

  private static String millis(Figure figure, ToDoubleFunction<Figure> statistic) {
    return figure.count() == 0
        ? "-"
        : String.format(Locale.ROOT, "%,.0f", statistic.applyAsDouble(figure));
  }

  private static String cost(double value) {
    return String.format(Locale.ROOT, "%.1f", value);
  }

  public JsonObject json() {
    JsonObject object = new JsonObject();
    object.addProperty("benchmark", BENCHMARK);
    object.addProperty("database", database.name().toLowerCase(Locale.ROOT));
    JsonArray all = new JsonArray();
    results.forEach(it -> all.add(json(it)));
    object.add("results", all);
    JsonArray violations = new JsonArray();
    violations().forEach(violations::add);
    object.add("violations", violations);
    return object;
  }

  private static JsonObject json(BurstResult result) {
    JsonObject object = new JsonObject();
    object.addProperty("scheduler", result.scheduler());
    object.addProperty("round", result.round());
    object.addProperty("jobs", result.burst().count());
    object.addProperty("latencyMillis", result.burst().latency().toMillis());
    object.addProperty("spread", result.burst().spread());
    object.add("lateness", result.lateness().toJson());
    object.addProperty("missed", result.missed());
    object.addProperty("doubled", result.doubled());
    object.addProperty("roundTripsPerRun", result.roundTrips() == 0 ? null : result.roundTrips());
    object.addProperty("statementsPerRun", result.perRun().statements());
    object.addProperty("commitsPerRun", result.perRun().commits());
    object.addProperty("serverCpuMillisPerRun", result.serverCpuMillis());
    object.addProperty("walBytesPerRun", result.perRun().walBytes());
    return object;
  }
}
