package dev.incumbent.lab.bench.driver;

import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import java.util.Locale;
import java.util.OptionalDouble;

/** A comparison's result as a table for people. */
public final class BenchmarkText {
  private BenchmarkText() {}

  public static String table(BenchmarkResult result) {
    StringBuilder text = new StringBuilder();
    text.append(result.benchmark().word()).append(": ").append(result.benchmark().what());
    text.append("\nin ").append(result.benchmark().unit().word());
    text.append("; on ").append(result.machine()).append("\n\n");
    text.append(row("", "median", "p99", "min", "max", "n", "ratio"));
    appendRows(text, result.ours(), "");
    result.peers().forEach(peer -> appendRows(text, peer, ratio(result.ratio(peer))));
    appendJudgement(text, result);
    result.measured().forEach(one -> appendNever(text, one));
    result.measured().forEach(one -> appendSettings(text, one.side()));
    result.measured().forEach(one -> appendViolations(text, one));
    return text.append("\nverdict: ").append(result.clean() ? "clean" : "VIOLATED").toString();
  }

  /** A figure says something only beside a peer's of the same run. */
  private static void appendJudgement(StringBuilder text, BenchmarkResult result) {
    text.append('\n');
    if (result.peers().isEmpty()) {
      text.append("no ratio: no peer was measured beside ours (--against)\n");
    }
    for (BenchmarkResult.Measured peer : result.peers()) {
      OptionalDouble ratio = result.ratio(peer);
      String judged =
          ratio.isEmpty()
              ? "no ratio"
              : ratio(ratio) + " times as good" + (ratio.getAsDouble() < 1 ? ", BEHIND" : "");
      text.append("beside ").append(peer.side().name()).append(": ").append(judged).append('\n');
    }
  }

  private static void appendRows(StringBuilder text, BenchmarkResult.Measured one, String ratio) {
    text.append(row(one.side().name(), one.figure(), ratio));
    one.figure()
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

  /** Three digits that count, and no more precision than there is; of what never happened, so. */
  static String number(double value) {
    if (Double.isInfinite(value)) {
      return "never";
    }
    String format = value < 10 ? "%.2f" : value < 100 ? "%.1f" : "%,.0f";
    return String.format(Locale.ROOT, format, value);
  }

  private static void appendNever(StringBuilder text, BenchmarkResult.Measured one) {
    if (one.figure().never() > 0) {
      text.append(one.side().name()).append(": ").append(one.figure().never()).append(" of ");
      text.append(one.figure().count()).append(" not within the time limit\n");
    }
  }

  private static void appendSettings(StringBuilder text, ComparedSystem system) {
    text.append('\n').append(system.name()).append('\n');
    system
        .settings()
        .forEach((name, value) -> text.append(String.format("  %-12s %s%n", name, value)));
  }

  private static void appendViolations(StringBuilder text, BenchmarkResult.Measured one) {
    one.violations()
        .forEach(what -> text.append(one.side().name()).append(": ").append(what).append('\n'));
  }
}
