package dev.incumbent.soak;

import java.util.regex.Pattern;

/**
 * Growth that is intended, with its limit and its reason.
 *
 * @param measures matches the whole name of a measure, such as {@code agent: log bytes}
 */
record Bound(Pattern measures, long amount, Unit unit, String reason) {
  enum Unit {
    TOTAL("in all"),
    CYCLE("per cycle"),
    SECOND("per second");

    private final String label;

    Unit(String label) {
      this.label = label;
    }
  }

  /** The measures may grow until they reach this value. */
  static Bound atMost(long amount, String measures, String reason) {
    return new Bound(Pattern.compile(measures), amount, Unit.TOTAL, reason);
  }

  /** Each cycle may add this much, as it does to a log. */
  static Bound perCycle(long amount, String measures, String reason) {
    return new Bound(Pattern.compile(measures), amount, Unit.CYCLE, reason);
  }

  /** For work that follows a schedule instead of the cycles. */
  static Bound perSecond(long amount, String measures, String reason) {
    return new Bound(Pattern.compile(measures), amount, Unit.SECOND, reason);
  }

  boolean allows(Measure measure, Point first, Point last) {
    long max =
        switch (unit) {
          case TOTAL -> amount;
          case CYCLE -> first.get(measure) + amount * (last.cycles() - first.cycles());
          case SECOND ->
              first.get(measure) + amount * last.elapsed().minus(first.elapsed()).toSeconds();
        };
    return measures.matcher(measure.toString()).matches() && last.get(measure) <= max;
  }

  @Override
  public String toString() {
    return "at most " + amount + " " + unit.label + ": " + reason;
  }
}
