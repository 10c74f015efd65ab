package dev.incumbent.lab.bench.jobs;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.jobs.BurstBenchmark.Burst;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** The result of {@code bench jobs-burst}, as a table or as JSON. */
public final class BurstReport {
  private static final String ROW = "%-14s %9s %9s %9s %7s %8s %11s %8s %8s";

  /**
   * One scheduler's result in one case.
   *
   * @param lateness from each job's instant to its row, if it has one
   */
  record BurstResult(
      ComparedScheduler scheduler,
      Burst burst,
      Figure lateness,
      long doubled,
      DatabaseLoad perRun) {
    long missed() {
      return (long) burst.count() - lateness.count();
    }

    boolean isOurs() {
      return scheduler == ComparedScheduler.INCUMBENT;
    }
  }

  private final List<BurstResult> results;

  BurstReport(List<BurstResult> results) {
    this.results = List.copyOf(results);
  }

  /** What Incumbent did wrong. db-scheduler is only reported. */
  public List<String> violations() {
    return results.stream()
        .filter(it -> it.isOurs() && it.missed() + it.doubled() > 0)
        .map(it -> "%s: %d missed, %d doubled".formatted(it.burst(), it.missed(), it.doubled()))
        .toList();
  }

  public String text(String machine) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "jobs-burst: one-row jobs on three replicas. Times are in ms after the instant, costs per run.");
    lines.add(machine);
    for (BurstResult result : results) {
      if (result.isOurs()) {
        lines.add("\n" + result.burst());
        lines.add(
            ROW.formatted(
                "",
                "first",
                "median",
                "last",
                "missed",
                "doubled",
                "statements",
                "commits",
                "WAL KiB"));
      }
      lines.add(
          ROW.formatted(
              result.scheduler().label,
              millis(result.lateness(), Figure::min),
              millis(result.lateness(), Figure::median),
              millis(result.lateness(), Figure::max),
              result.missed(),
              result.doubled(),
              cost(result.perRun().statements()),
              cost(result.perRun().commits()),
              cost(result.perRun().walBytes() / 1024)));
    }
    lines.add(
        violations().isEmpty()
            ? "\nIncumbent: each job took effect exactly once"
            : "\nIncumbent FAILED: " + String.join("; ", violations()));
    return String.join("\n", lines);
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
    object.addProperty("benchmark", BurstBenchmark.NAME);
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
    object.addProperty("scheduler", result.scheduler().label);
    object.addProperty("jobs", result.burst().count());
    object.addProperty("latencyMillis", result.burst().latency().toMillis());
    object.addProperty("spread", result.burst().spread());
    object.add("lateness", result.lateness().toJson());
    object.addProperty("missed", result.missed());
    object.addProperty("doubled", result.doubled());
    object.addProperty("statementsPerRun", result.perRun().statements());
    object.addProperty("commitsPerRun", result.perRun().commits());
    object.addProperty("walBytesPerRun", result.perRun().walBytes());
    return object;
  }
}
