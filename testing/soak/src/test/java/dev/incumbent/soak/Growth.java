package dev.incumbent.soak;

import dev.incumbent.soak.Measure.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The verdict on the points of one phase.
 *
 * <p>A measure rises over three points if each is higher than the one before, and the increase
 * reaches the threshold of its kind. So neither one step nor a value that goes up and down rises.
 *
 * <p>A cache that is still filling also rises, and so does noise now and then. Only a leak never
 * stops. A measure that rises without a bound therefore gets further points, and is a leak if it
 * rises over every three consecutive ones.
 */
final class Growth {
  static final int MIN_POINTS = 3;

  /** A driver's statement caches, or the digits of stored counters, can rise over seven. */
  static final int MAX_POINTS = 15;

  private final List<Bound> bounds;
  private final List<Point> points = new ArrayList<>();

  Growth(List<Bound> bounds) {
    this.bounds = bounds;
  }

  void add(Point point) {
    points.add(point);
  }

  boolean needsPoint() {
    return points.size() < MIN_POINTS || (points.size() < MAX_POINTS && !leaks().isEmpty());
  }

  /** The measures that have risen throughout, and that no bound allows. Needs three points. */
  List<Measure> leaks() {
    return measures().stream().filter(it -> rises(it) && bound(it).isEmpty()).toList();
  }

  private List<Measure> measures() {
    return last().values().keySet().stream()
        .sorted(
            Comparator.comparing(Measure::subject)
                .thenComparing(Measure::kind)
                .thenComparing(Measure::detail))
        .toList();
  }

  private boolean rises(Measure measure) {
    return IntStream.range(2, points.size()).allMatch(it -> risesUpTo(it, measure));
  }

  private boolean risesUpTo(int point, Measure measure) {
    long first = points.get(point - 2).get(measure);
    long second = points.get(point - 1).get(measure);
    long third = points.get(point).get(measure);
    return first < second && second < third && third - first >= measure.kind().threshold;
  }

  private Optional<Bound> bound(Measure measure) {
    return bounds.stream().filter(it -> it.allows(measure, points.getFirst(), last())).findFirst();
  }

  private Point last() {
    return points.getLast();
  }

  /** The slopes from the first point to the last. Lists only the classes that rose at first. */
  String table() {
    StringBuilder table = new StringBuilder(row("measure", "per hour", "per cycle", "points"));
    Point first = points.getFirst();
    double hours = last().elapsed().minus(first.elapsed()).toMillis() / 3_600_000.0;
    long cycles = last().cycles() - first.cycles();
    for (Measure measure : measures()) {
      if (measure.kind() != Kind.INSTANCES || risesUpTo(2, measure)) {
        double increase = last().get(measure) - first.get(measure);
        table.append(
            row(
                measure.toString(),
                String.format(Locale.ROOT, "%+.0f", increase / hours),
                cycles == 0 ? "" : String.format(Locale.ROOT, "%+.1f", increase / cycles),
                points.stream().map(it -> it.get(measure)).toList() + verdict(measure)));
      }
    }
    return table.toString();
  }

  private String verdict(Measure measure) {
    return rises(measure) ? bound(measure).map(it -> "  " + it).orElse("  GROWS") : "";
  }

  private static String row(String measure, String perHour, String perCycle, String points) {
    return "%-60s %12s %11s  %s%n".formatted(measure, perHour, perCycle, points);
  }
}
