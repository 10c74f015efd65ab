package dev.incumbent.history;

import dev.incumbent.history.HistoryEvent.Outcome;
import dev.incumbent.history.HistoryEvent.RegisterUse;
import dev.incumbent.history.HistoryEvent.RegisterUse.Action;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Selects the operations that a linearization of one register's history must place, in call order.
 *
 * <p>It omits operations that constrain nothing: reads without a result, rejected writes, and
 * writes with an unknown outcome whose value was never observed. If those took effect at all, they
 * may have done so after everything else. It also omits a failed compare-and-set that may have seen
 * such a write. Omissions never cause a false violation. A write with an unknown outcome whose
 * value was observed did take effect, and is treated as never returning.
 */
final class RegisterSteps {
  private RegisterSteps() {}

  /**
   * One operation to place.
   *
   * @param returnNanos {@code Long.MAX_VALUE} if it never returned
   */
  record Step(RegisterUse operation, long callNanos, long returnNanos) {
    /** Whether this step is possible on a register with the given value. */
    boolean isLegalIn(String state) {
      return switch (operation.action()) {
        case READ -> state.equals(operation.value());
        case WRITE -> true;
        case COMPARE_AND_SET -> state.equals(operation.expected()) == applies();
      };
    }

    /** Returns the register's value after this step. */
    String after(String state) {
      return operation.action() != Action.READ && applies() ? operation.value() : state;
    }

    private boolean applies() {
      return operation.outcome() != Outcome.REFUSED;
    }
  }

  static List<Step> of(List<RegisterUse> operations) {
    Set<String> observed = observed(operations);
    long firstUnobservedNanos =
        operations.stream()
            .filter(u -> isUnobservedWrite(u, observed))
            .mapToLong(RegisterUse::callNanos)
            .min()
            .orElse(Long.MAX_VALUE);
    List<Step> steps = new ArrayList<>();
    for (RegisterUse operation : operations) {
      if (constrainsOrder(operation, observed, firstUnobservedNanos)) {
        boolean returned = operation.outcome() != Outcome.UNKNOWN;
        steps.add(
            new Step(
                operation,
                operation.callNanos(),
                returned ? operation.returnNanos() : Long.MAX_VALUE));
      }
    }
    steps.sort(Comparator.comparingLong(Step::callNanos));
    return steps;
  }

  private static boolean constrainsOrder(
      RegisterUse operation, Set<String> observed, long firstUnobservedNanos) {
    return switch (operation.outcome()) {
      case OK -> true;
      case REFUSED ->
          operation.action() == Action.COMPARE_AND_SET
              && operation.returnNanos() < firstUnobservedNanos;
      case UNKNOWN -> operation.action() != Action.READ && !isUnobservedWrite(operation, observed);
    };
  }

  private static boolean isUnobservedWrite(RegisterUse operation, Set<String> observed) {
    return operation.action() != Action.READ
        && operation.outcome() == Outcome.UNKNOWN
        && !observed.contains(operation.value());
  }

  /**
   * Returns the values that some operation is known to have observed. A compare-and-set with an
   * unknown outcome whose own value was observed must have observed its expected value, so this
   * iterates to a fixed point.
   */
  private static Set<String> observed(List<RegisterUse> operations) {
    Set<String> observed = new TreeSet<>();
    int before;
    do {
      before = observed.size();
      for (RegisterUse operation : operations) {
        switch (operation.action()) {
          case READ -> addIf(operation.outcome() == Outcome.OK, operation.value(), observed);
          case WRITE -> {}
          case COMPARE_AND_SET ->
              addIf(
                  operation.outcome() == Outcome.OK
                      || (operation.outcome() == Outcome.UNKNOWN
                          && observed.contains(operation.value())),
                  operation.expected(),
                  observed);
        }
      }
    } while (observed.size() > before);
    return observed;
  }

  private static void addIf(boolean found, String value, Set<String> observed) {
    if (found) {
      observed.add(value);
    }
  }
}
