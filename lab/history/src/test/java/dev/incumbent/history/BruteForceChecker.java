package dev.incumbent.history;

import dev.incumbent.history.HistoryEvent.Outcome;
import dev.incumbent.history.HistoryEvent.RegisterUse;
import dev.incumbent.history.HistoryEvent.RegisterUse.Action;
import java.util.ArrayList;
import java.util.List;

/**
 * A slow reference checker that applies the definition of linearizability directly. It tries every
 * order, with and without each write whose outcome is unknown.
 */
final class BruteForceChecker {
  private BruteForceChecker() {}

  static boolean isLinearizable(List<RegisterUse> operations) {
    return search(new ArrayList<>(operations), "");
  }

  private static boolean search(List<RegisterUse> remaining, String state) {
    if (remaining.stream().allMatch(BruteForceChecker::isOptional)) {
      return true;
    }
    long firstReturn = remaining.stream().mapToLong(RegisterUse::returnNanos).min().orElseThrow();
    for (RegisterUse next : remaining) {
      if (next.callNanos() <= firstReturn && isLegal(next, state)) {
        List<RegisterUse> rest = new ArrayList<>(remaining);
        rest.remove(next);
        if (search(rest, after(next, state))) {
          return true;
        }
      }
    }
    return false;
  }

  /** Whether the operation has no result that a linearization must explain. */
  private static boolean isOptional(RegisterUse operation) {
    return operation.outcome() == Outcome.UNKNOWN || isRefusedWrite(operation);
  }

  private static boolean isRefusedWrite(RegisterUse operation) {
    return operation.outcome() == Outcome.REFUSED && operation.action() == Action.WRITE;
  }

  private static boolean isLegal(RegisterUse operation, String state) {
    return switch (operation.action()) {
      case READ -> state.equals(operation.value());
      case WRITE -> true;
      case COMPARE_AND_SET ->
          state.equals(operation.expected()) == (operation.outcome() != Outcome.REFUSED);
    };
  }

  private static String after(RegisterUse operation, String state) {
    boolean changes = operation.action() != Action.READ && operation.outcome() != Outcome.REFUSED;
    return changes ? operation.value() : state;
  }
}
