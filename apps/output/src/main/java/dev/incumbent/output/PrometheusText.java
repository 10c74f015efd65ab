package dev.incumbent.output;

import dev.incumbent.election.WorkProblem;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * Builds metrics in the Prometheus text format, version 0.0.4. Each family is described once, and
 * its samples are grouped.
 *
 * <p>Not thread-safe.
 */
public final class PrometheusText {
  static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private final Map<String, StringBuilder> families = new LinkedHashMap<>();

  /** Adds an integer gauge. */
  public PrometheusText gauge(String name, String help, long value, String... labels) {
    return gauge(name, help, (double) value, labels);
  }

  /** Adds a gauge. */
  public PrometheusText gauge(String name, String help, double value, String... labels) {
    return sample("gauge", name, help, name, value, labels);
  }

  /** Adds a counter. By convention, its name ends in {@code _total}. */
  public PrometheusText counter(String name, String help, long value, String... labels) {
    return sample("counter", name, help, name, (double) value, labels);
  }

  /** Adds a summary with a count and a sum, but no quantiles. */
  public PrometheusText summary(
      String name, String help, long count, double sum, String... labels) {
    return sample("summary", name, help, name + "_count", (double) count, labels)
        .sample("summary", name, help, name + "_sum", sum, labels);
  }

  /** Adds a histogram, from the cumulative count at each upper bound. */
  public PrometheusText histogram(
      String name, String help, SortedMap<Double, Long> buckets, long count, double sum) {
    String bucket = name + "_bucket";
    buckets.forEach(
        (bound, n) -> sample("histogram", name, help, bucket, (double) n, "le", number(bound)));
    return sample("histogram", name, help, bucket, (double) count, "le", "+Inf")
        .sample("histogram", name, help, name + "_sum", sum)
        .sample("histogram", name, help, name + "_count", (double) count);
  }

  /**
   * Adds a sample.
   *
   * @param labels alternating names and values
   */
  private PrometheusText sample(
      String type, String family, String help, String name, double value, String... labels) {
    StringBuilder text =
        families.computeIfAbsent(
            family,
            f ->
                new StringBuilder(
                    "# HELP " + f + " " + help + "\n# TYPE " + f + " " + type + "\n"));
    text.append(name);
    for (int i = 0; i < labels.length; i += 2) {
      text.append(i == 0 ? '{' : ',').append(labels[i]);
      text.append("=\"").append(escaped(labels[i + 1])).append('"');
    }
    text.append(labels.length == 0 ? " " : "} ").append(number(value)).append('\n');
    return this;
  }

  /** Avoids scientific notation, so that a count of tokens does not appear as 9.0E15. */
  private static String number(double value) {
    return value == Math.rint(value)
        ? Long.toString((long) value)
        : BigDecimal.valueOf(value).toPlainString();
  }

  private static String escaped(String value) {
    return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
  }

  /** Adds the number of a client's problems of each kind, as Micrometer's gauge has it. */
  public PrometheusText problems(List<WorkProblem> problems) {
    for (WorkProblem.Kind kind : WorkProblem.Kind.values()) {
      double count = (double) problems.stream().filter(it -> it.kind() == kind).count();
      gauge(
          "incumbent_problems", "Problems of this process's work.", count, "problem", kind.label());
    }
    for (List<String> it :
        problems.stream().map(it -> List.of(it.kind().label(), it.name())).distinct().toList()) {
      gauge(
          "incumbent_work_problem",
          "1 while this work has this problem.",
          1,
          "problem",
          it.get(0),
          "name",
          it.get(1));
    }
    return this;
  }

  @Override
  public String toString() {
    return String.join("", families.values());
  }
}
