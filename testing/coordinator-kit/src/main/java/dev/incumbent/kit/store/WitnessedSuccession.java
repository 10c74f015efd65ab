package dev.incumbent.kit.store;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The leaderships of one election, and the judge of them: one at a time, each with a larger token
 * than those before it.
 *
 * <p>Threads: thread-safe.
 */
final class WitnessedSuccession {
  private final List<WitnessedLeadership> reigns = new CopyOnWriteArrayList<>();

  void add(WitnessedLeadership leadership) {
    reigns.add(leadership);
  }

  /** Asks every leadership whether it is valid: also those that ended, for they might come back. */
  void look() {
    reigns.forEach(WitnessedLeadership::isValid);
  }

  /** A valid one that began after that. */
  Optional<WitnessedLeadership> after(long nanos) {
    return reigns.stream().filter(it -> it.beganAfter(nanos) && it.isValid()).findFirst();
  }

  /** What is wrong with it; empty if nothing is. */
  List<String> faults() {
    List<String> faults = new ArrayList<>();
    List<WitnessedLeadership> inOrder =
        reigns.stream()
            .filter(WitnessedLeadership::beganValid)
            .sorted(Comparator.comparingLong(WitnessedLeadership::begunNanos))
            .toList();
    for (int i = 0; i < inOrder.size(); i++) {
      for (WitnessedLeadership later : inOrder.subList(i + 1, inOrder.size())) {
        compare(inOrder.get(i), later, faults);
      }
    }
    return faults;
  }

  private static void compare(
      WitnessedLeadership one, WitnessedLeadership later, List<String> faults) {
    if (one.overlaps(later)) {
      faults.add("valid at the same time: " + one + "; and " + later);
    }
    if (later.token() <= one.token()) {
      faults.add("the token did not increase: " + one + "; and then " + later);
    }
  }

  @Override
  public String toString() {
    return reigns.toString();
  }
}
