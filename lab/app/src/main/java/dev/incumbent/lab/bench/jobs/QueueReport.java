package dev.incumbent.lab.bench.jobs;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.incumbent.lab.Figure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;

/** The result of {@code bench queue}, as tables or as JSON. */
public final class QueueReport {
  /** By the table's title, and then by system. */
  private final Map<String, Map<String, Figure>> tables = new LinkedHashMap<>();

  private final List<String> violations = new ArrayList<>();

  QueueReport() {}

  Figure figure(String title, String system, String unit) {
    return tables
        .computeIfAbsent(title, _ -> new LinkedHashMap<>())
        .computeIfAbsent(system, _ -> Figure.in(unit));
  }

  void count(QueueSystem system, String what, long lost, long doubled) {
    if (system.isIncumbent() && (lost != 0 || doubled != 0)) {
      violations.add("%s in %s: %s lost, %s doubled".formatted(system.label, what, lost, doubled));
    }
  }

  /** Incumbent's violations. db-scheduler is only reported. */
  public List<String> violations() {
    return List.copyOf(violations);
  }

  /** Medians and ranges. A rate is also shown relative to that of db-scheduler's usual task. */
  String table(String title) {
    Map<String, Figure> rows = tables.getOrDefault(title, Map.of());
    Figure peer = rows.get(QueueSystem.DB_SCHEDULER.label);
    StringJoiner lines = new StringJoiner("\n", "\n" + title + "\n", "");
    rows.forEach((system, figure) -> {
      StringBuilder line = new StringBuilder("  %-28s %-36s".formatted(system, figure));
      if (peer != null && figure.unit().equals("rows/s")) {
        line.append(String.format(Locale.ROOT, " %5.2fx", figure.median() / peer.median()));
      }
      figure
          .beside()
          .forEach((name, it) ->
              line.append(
                  String.format(Locale.ROOT, "  %s %.2f %s", name, it.median(), it.unit())));
      lines.add(line.toString().stripTrailing());
    });
    return lines.toString();
  }

  public String verdict() {
    return violations.isEmpty()
        ? "Incumbent: each row took effect exactly once"
        : "Incumbent FAILED: " + String.join("; ", violations);
  }

  public JsonObject json() {
    JsonArray results = new JsonArray();
    tables.forEach((title, rows) ->
        rows.forEach((system, figure) -> {
          JsonObject result = figure.toJson();
          result.addProperty("case", title);
          result.addProperty("system", system);
          results.add(result);
        }));
    JsonArray all = new JsonArray();
    violations.forEach(all::add);
    JsonObject object = new JsonObject();
    object.addProperty("benchmark", QueueBenchmark.NAME);
    object.add("results", results);
    object.add("violations", all);
    return object;
  }
}
