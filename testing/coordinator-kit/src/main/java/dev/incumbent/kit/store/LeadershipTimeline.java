package dev.incumbent.kit.store;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The leaderships of one election. Verifies that no two overlap, and that their tokens increase.
 *
 * <p>Threads: thread-safe.
 */
final class LeadershipTimeline {
  private final List<SampledLeadership> leaderships = new CopyOnWriteArrayList<>();

  void add(SampledLeadership leadership) {
    leaderships.add(leadership);
  }

  /** Samples every leadership, including ended ones, which a bug could make valid again. */
  void sample() {
    leaderships.forEach(SampledLeadership::isValid);
  }

  /** Returns a valid leadership that started after the given time. */
  Optional<SampledLeadership> after(long nanos) {
    return leaderships.stream().filter(it -> it.startedAfter(nanos) && it.isValid()).findFirst();
  }

  /** Returns a description of each violation. */
  List<String> violations() {
    List<String> violations = new ArrayList<>();
    List<SampledLeadership> inOrder =
        leaderships.stream()
            .filter(SampledLeadership::startedValid)
            .sorted(Comparator.comparingLong(SampledLeadership::startNanos))
            .toList();
    for (int i = 0; i < inOrder.size(); i++) {
      for (SampledLeadership later : inOrder.subList(i + 1, inOrder.size())) {
        compare(inOrder.get(i), later, violations);
      }
    }
    return violations;
  }

  private static void compare(
      SampledLeadership earlier, SampledLeadership later, List<String> violations) {
    if (earlier.overlaps(later)) {
      violations.add("valid at the same time: " + earlier + "; and " + later);
    }
    if (later.token() <= earlier.token()) {
      violations.add("the token did not increase: " + earlier + "; and then " + later);
    }
  }

  @Override
  public String toString() {
    return leaderships.toString();
  }
}
