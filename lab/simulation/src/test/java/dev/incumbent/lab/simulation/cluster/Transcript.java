package dev.incumbent.lab.simulation.cluster;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * The transcript of a scripted run. Each event has one line, with its virtual time in milliseconds,
 * its actor, its token and a description.
 *
 * <p>Routine events are listed if only a few occur between two other events, and are counted
 * otherwise.
 */
final class Transcript {
  /** The events that recur throughout a run. */
  enum Routine {
    RENEWS("renews"),
    ACKNOWLEDGED("is acknowledged"),
    WRITES("writes"),
    TAKES("takes");

    private final String text;

    Routine(String text) {
      this.text = text;
    }
  }

  private static final int MAX_ROUTINE_LINES = 4;

  private record RoutineLine(String actor, Routine routine, String line) {}

  private final LongSupplier nowNanos;
  private final List<String> lines = new ArrayList<>();
  private final List<RoutineLine> buffered = new ArrayList<>();

  Transcript(LongSupplier nowNanos) {
    this.nowNanos = nowNanos;
  }

  void line(Object actor, Object token, String text) {
    flush();
    lines.add(format(actor, token, text));
  }

  void routine(Object actor, Object token, Routine routine, String suffix) {
    buffered.add(
        new RoutineLine(actor.toString(), routine, format(actor, token, routine.text + suffix)));
  }

  private String format(Object actor, Object token, String text) {
    double millis = nowNanos.getAsLong() / 1e6;
    return String.format(Locale.ROOT, "%10.1f  %-7s  %5s  %s", millis, actor, token, text);
  }

  private void flush() {
    if (buffered.size() <= MAX_ROUTINE_LINES) {
      buffered.forEach(entry -> lines.add(entry.line));
    } else {
      lines.add("       ...  " + summary());
    }
    buffered.clear();
  }

  private String summary() {
    Map<String, EnumMap<Routine, Integer>> counts = new TreeMap<>();
    for (RoutineLine entry : buffered) {
      counts
          .computeIfAbsent(entry.actor, _ -> new EnumMap<>(Routine.class))
          .merge(entry.routine, 1, Integer::sum);
    }
    StringJoiner all = new StringJoiner("; ");
    counts.forEach((actor, byRoutine) -> {
      StringJoiner text = new StringJoiner(", ", actor + " ", "");
      byRoutine.forEach((routine, count) -> text.add(routine.text + " (" + count + ")"));
      all.add(text.toString());
    });
    return all.toString();
  }

  List<String> finish() {
    flush();
    return List.copyOf(lines);
  }
}
