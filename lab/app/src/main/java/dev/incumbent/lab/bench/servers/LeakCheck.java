package dev.incumbent.lab.bench.servers;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * Checks that the servers' resource usage stays flat (I14). The peak in the second half of the
 * samples may be only slightly above the peak in the first half, whose start is ignored as warm-up.
 *
 * <p>Not thread-safe.
 */
final class LeakCheck {
  /** Fewer samples prove nothing, because a server's usage still grows in its first minutes. */
  static final int MIN_SAMPLES = 60;

  /**
   * A factor on the first peak. Usage fluctuates with garbage collection and with the Raft
   * library's log segments.
   */
  private static final double MAX_GROWTH = 1.1;

  private static final int WARM_UP_DIVISOR = 6;

  private final List<ServerFootprint> samples = new ArrayList<>();

  void add(ServerFootprint footprint) {
    samples.add(footprint);
  }

  /** Returns one line for each resource that has grown. */
  List<String> violations() {
    List<String> violations = new ArrayList<>();
    if (samples.size() >= MIN_SAMPLES) {
      int half = samples.size() / 2;
      List<ServerFootprint> first = samples.subList(samples.size() / WARM_UP_DIVISOR, half);
      List<ServerFootprint> second = samples.subList(half, samples.size());
      for (ServerFootprint.Resource resource : ServerFootprint.Resource.values()) {
        checkGrowth(resource, peak(resource, first), peak(resource, second), violations);
      }
    }
    return violations;
  }

  private static void checkGrowth(
      ServerFootprint.Resource resource, double first, double second, List<String> violations) {
    if (second > first * MAX_GROWTH) {
      violations.add(
          String.format(
              Locale.ROOT,
              "I14: the servers' %s grew: at most %.1f %s in the first half, %.1f in the second",
              resource.label(),
              first,
              resource.unit(),
              second));
    }
  }

  private static double peak(ServerFootprint.Resource resource, List<ServerFootprint> footprints) {
    return footprints.stream()
        .map(footprint -> footprint.amount(resource))
        .max(Comparator.naturalOrder())
        .orElse(0.0);
  }
}
