package dev.incumbent.lab.peers;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** Repeated measurements, shown as their median, minimum and maximum. */
final class Spread {
  private static final double MILLISECOND = 1e6;
  private static final double SECOND = 1e9;

  private final List<Long> nanos = Collections.synchronizedList(new ArrayList<>());

  void add(long measured) {
    nanos.add(measured);
  }

  int count() {
    return nanos.size();
  }

  /**
   * Formats them in seconds, or in milliseconds below one second.
   *
   * @param expectedCount if there are fewer measurements, their number is appended
   */
  String text(int expectedCount) {
    List<Long> sorted = nanos.stream().sorted().toList();
    if (sorted.isEmpty()) {
      return "–";
    }
    int middle = sorted.size() / 2;
    double median =
        sorted.size() % 2 == 1
            ? sorted.get(middle)
            : (sorted.get(middle - 1) + sorted.get(middle)) / 2.0;
    boolean isShort = median < SECOND;
    double unit = isShort ? MILLISECOND : SECOND;
    boolean isWhole = isShort && median >= 10 * MILLISECOND;
    String text =
        "%s %s (%s to %s)"
            .formatted(
                number(median / unit, isWhole),
                isShort ? "ms" : "s",
                number(sorted.getFirst() / unit, isWhole),
                number(sorted.getLast() / unit, isWhole));
    return sorted.size() < expectedCount ? text + ", n = " + sorted.size() : text;
  }

  private static String number(double value, boolean isWhole) {
    return isWhole
        ? String.format(Locale.ROOT, "%.0f", value)
        : String.format(Locale.ROOT, "%.1f", value);
  }
}
