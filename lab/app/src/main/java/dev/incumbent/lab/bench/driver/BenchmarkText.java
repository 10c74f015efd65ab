package dev.incumbent.lab.bench.driver;

import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import java.util.Locale;
import java.util.OptionalDouble;

/** Formats a result as a table. */
public final class BenchmarkText {
  private BenchmarkText() {}

  public static String table(BenchmarkResult result) {
    StringBuilder text = new StringBuilder();
    text.append(result.benchmark().name()).append(": ").append(result.benchmark().description());
    text.append("\nin ").append(result.benchmark().unit().label());
    text.append("; on ").append(result.machine()).append("\n\n");
    text.append(row("", "median", "p99", "min", "max", "n", "ratio"));
    appendRows(text, result.incumbent(), "");
    result.peers().forEach(peer -> appendRows(text, peer, ratio(result.ratio(peer))));
    if (result.pairs().isEmpty()) {
      appendRatios(text, result);
    } else {
      appendPairs(text, result);
    }
    result.measured().forEach(measured -> appendTimeouts(text, measured));
    result.measured().forEach(measured -> appendSettings(text, measured.system()));
    result.measured().forEach(measured -> appendViolations(text, measured));
    return text.append("\nverdict: ").append(result.clean() ? "clean" : "VIOLATED").toString();
  }

  /** A figure is meaningful only relative to a peer's from the same run. */
  private static void appendRatios(StringBuilder text, BenchmarkResult result) {
    text.append('\n');
    if (result.peers().isEmpty()) {
      text.append("no ratio: no peer was measured beside ours (--against)\n");
    }
    for (BenchmarkResult.Measured peer : result.peers()) {
      OptionalDouble ratio = result.ratio(peer);
      String comparison =
          ratio.isEmpty()
              ? "no ratio"
              : ratio(ratio) + " times as good" + (ratio.getAsDouble() < 1 ? ", BEHIND" : "");
      text.append("beside ")
          .append(peer.system().name())
          .append(": ")
          .append(comparison)
          .append('\n');
    }
  }

  private static void appendPairs(StringBuilder text, BenchmarkResult result) {
    text.append(
        "\nratios slice by slice, with 95 % confidence intervals; incumbent is as shipped\n");
    for (BenchmarkResult.Pair pair : result.pairs()) {
      text.append("%-58s %s".formatted(pair.system() + " / " + pair.against(), pair.ratio()));
      text.append(pair.ratio().high() < 1 ? ", BEHIND\n" : "\n");
    }
  }

  private static void appendRows(
      StringBuilder text, BenchmarkResult.Measured measured, String ratio) {
    text.append(row(measured.system().name(), measured.figure(), ratio));
    measured
        .figure()
        .beside()
        .forEach(
            (name, figure) -> text.append(row("  " + name + ", " + figure.unit(), figure, "")));
  }

  private static String row(String name, Figure figure, String ratio) {
    OptionalDouble p99 = figure.p99();
    return row(
        name,
        number(figure.median()),
        p99.isPresent() ? number(p99.getAsDouble()) : "",
        number(figure.min()),
        number(figure.max()),
        Integer.toString(figure.count()),
        ratio);
  }

  private static String row(Object... cells) {
    String row = String.format(Locale.ROOT, "%-36s %10s %10s %10s %10s %6s %8s", cells);
    return row.stripTrailing() + "\n";
  }

  private static String ratio(OptionalDouble ratio) {
    return ratio.isPresent() ? String.format(Locale.ROOT, "%.2f", ratio.getAsDouble()) : "";
  }

  /** Formats a value with about three significant digits, or a timeout as "never". */
  static String number(double value) {
    if (Double.isInfinite(value)) {
      return "never";
    }
    String format = value < 10 ? "%.2f" : value < 100 ? "%.1f" : "%,.0f";
    return String.format(Locale.ROOT, format, value);
  }

  private static void appendTimeouts(StringBuilder text, BenchmarkResult.Measured measured) {
    if (measured.figure().never() > 0) {
      text.append(measured.system().name())
          .append(": ")
          .append(measured.figure().never())
          .append(" of ");
      text.append(measured.figure().count()).append(" not within the time limit\n");
    }
  }

  private static void appendSettings(StringBuilder text, ComparedSystem system) {
    text.append('\n').append(system.name()).append('\n');
    system
        .settings()
        .forEach((name, value) -> text.append(String.format("  %-12s %s%n", name, value)));
  }

  private static void appendViolations(StringBuilder text, BenchmarkResult.Measured measured) {
    measured
        .violations()
        .forEach(
            what -> text.append(measured.system().name()).append(": ").append(what).append('\n'));
  }
}
