package dev.incumbent.lab;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The measurements of one quantity in one unit. Reports show their median, minimum, maximum and
 * count, and from 100 measurements also the 99th percentile.
 */
public final class Figure {
  private static final int PERCENTILE_COUNT = 100;

  private final String unit;
  private final List<Double> values = new ArrayList<>();
  private final TreeMap<String, Figure> beside = new TreeMap<>();

  private Figure(String unit) {
    this.unit = unit;
  }

  /** An empty figure in that unit. */
  public static Figure in(String unit) {
    return new Figure(unit);
  }

  /** An empty figure in milliseconds. */
  public static Figure millis() {
    return new Figure("ms");
  }

  /** A figure in milliseconds with one measurement. */
  public static Figure millis(long nanos) {
    Figure figure = millis();
    figure.addNanos(nanos);
    return figure;
  }

  /** A figure with one count. */
  public static Figure count(String unit, double value) {
    Figure figure = new Figure(unit);
    figure.values.add(value);
    return figure;
  }

  /** Adds a time to a figure in milliseconds. */
  public void addNanos(long nanos) {
    add(nanos / 1e6);
  }

  /** Adds a measurement, in the figure's unit. */
  public void add(double value) {
    values.add(value);
  }

  /**
   * Adds a timeout, which counts as longer than any other measurement. If half of the measurements
   * are timeouts, so is the median.
   */
  public void addNever() {
    add(Double.POSITIVE_INFINITY);
  }

  /** The number of timeouts. */
  public int never() {
    return (int) values.stream().filter(value -> value.isInfinite()).count();
  }

  /** Adds all measurements of another figure, which has the same unit. */
  public void addAll(Figure other) {
    values.addAll(other.values);
  }

  /**
   * Returns a named secondary figure of the same runs, and creates it if necessary. Its
   * measurements are not part of this figure.
   */
  public Figure beside(String name, String besideUnit) {
    return beside.computeIfAbsent(name, _ -> new Figure(besideUnit));
  }

  /** All secondary figures, by name. */
  public SortedMap<String, Figure> beside() {
    return Collections.unmodifiableSortedMap(beside);
  }

  public String unit() {
    return unit;
  }

  /** The number of measurements. An empty figure has no median, minimum or maximum. */
  public int count() {
    return values.size();
  }

  public double min() {
    return Collections.min(values);
  }

  public double max() {
    return Collections.max(values);
  }

  /** Every measurement, in ascending order. */
  public List<Double> sorted() {
    return values.stream().sorted().toList();
  }

  public double median() {
    List<Double> sorted = sorted();
    int middle = sorted.size() / 2;
    return sorted.size() % 2 == 1
        ? sorted.get(middle)
        : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
  }

  /** The 99th percentile by nearest rank. Empty with fewer than 100 measurements. */
  public OptionalDouble p99() {
    if (values.size() < PERCENTILE_COUNT) {
      return OptionalDouble.empty();
    }
    List<Double> sorted = new ArrayList<>(values);
    Collections.sort(sorted);
    return OptionalDouble.of(sorted.get((sorted.size() * 99 + 99) / 100 - 1));
  }

  /** The figure with its unit. */
  public JsonObject toJson() {
    JsonObject object = new JsonObject();
    object.addProperty("unit", unit);
    addTo(object);
    return object;
  }

  /**
   * Adds {@code n} and, unless the figure is empty, {@code median}, {@code min}, {@code max} and
   * any {@code p99}. A statistic that is a timeout is omitted, and {@code never} counts the
   * timeouts. The secondary figures are under {@code beside}, by name.
   */
  public void addTo(JsonObject object) {
    if (!values.isEmpty()) {
      addFinite(object, "median", median());
      addFinite(object, "min", min());
      addFinite(object, "max", max());
      p99().ifPresent(value -> addFinite(object, "p99", value));
    }
    object.addProperty("n", values.size());
    if (never() > 0) {
      object.addProperty("never", never());
    }
    if (!beside.isEmpty()) {
      JsonObject others = new JsonObject();
      beside.forEach((name, figure) -> others.add(name, figure.toJson()));
      object.add("beside", others);
    }
  }

  private static void addFinite(JsonObject object, String name, double value) {
    if (Double.isFinite(value)) {
      object.addProperty(name, rounded(value));
    }
  }

  @Override
  public String toString() {
    if (values.isEmpty()) {
      return "none";
    }
    if (values.size() == 1) {
      return number(values.getFirst()) + " " + unit;
    }
    return number(median())
        + " "
        + unit
        + " ("
        + number(min())
        + "–"
        + number(max())
        + ", n="
        + values.size()
        + ")";
  }

  private static String number(double value) {
    return String.format(
        Locale.ROOT, value < 100 && value != Math.rint(value) ? "%.1f" : "%.0f", value);
  }

  private static double rounded(double value) {
    return Math.round(value * 1000) / 1000.0;
  }
}
