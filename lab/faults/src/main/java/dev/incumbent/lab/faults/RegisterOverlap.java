package dev.incumbent.lab.faults;

import dev.incumbent.history.HistoryEvent.Outcome;
import dev.incumbent.history.HistoryEvent.RegisterUse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Measures how many other operations on the same register overlap an operation, on average.
 * Sequential operations have only one possible order, so checking them for linearizability finds
 * few bugs.
 */
final class RegisterOverlap {
  private RegisterOverlap() {}

  /** Returns the mean overlap of the operations that returned; 0 if none did. */
  static double of(List<RegisterUse> operations) {
    Map<String, List<RegisterUse>> byRegister = new TreeMap<>();
    for (RegisterUse operation : operations) {
      if (operation.outcome() != Outcome.UNKNOWN) {
        byRegister.computeIfAbsent(operation.register(), _ -> new ArrayList<>()).add(operation);
      }
    }
    long returned = byRegister.values().stream().mapToLong(List::size).sum();
    long overlappingPairs = byRegister.values().stream().mapToLong(RegisterOverlap::pairs).sum();
    return returned == 0 ? 0 : 2.0 * overlappingPairs / returned;
  }

  /** Counts the pairs of operations that overlap. */
  private static long pairs(List<RegisterUse> operations) {
    long[] calls = operations.stream().mapToLong(RegisterUse::callNanos).sorted().toArray();
    long[] returns = operations.stream().mapToLong(RegisterUse::returnNanos).sorted().toArray();
    long pairs = 0;
    int returnedBefore = 0;
    for (int i = 0; i < calls.length; i++) {
      while (returns[returnedBefore] < calls[i]) {
        returnedBefore++;
      }
      pairs += i - returnedBefore;
    }
    return pairs;
  }
}
