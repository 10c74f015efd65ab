package dev.incumbent.lab.faults;

import dev.incumbent.history.HistoryEvent.Outcome;
import dev.incumbent.history.HistoryEvent.RegisterUse;
import dev.incumbent.history.HistoryEvent.RegisterUse.Action;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Tracks the register operations in flight, from these lines:
 *
 * <pre>
 * using CALL REGISTER ACTION EXPECTED VALUE
 * used CALL OK|REFUSED|UNEQUAL|UNKNOWN VALUE
 * </pre>
 *
 * <p>Not thread-safe.
 */
final class RegisterCalls {
  /** A call that has not returned yet. */
  record OpenCall(String process, List<String> fields, long callNanos) {}

  private final Map<String, OpenCall> open = new TreeMap<>();

  /** Records the start of an operation. */
  void called(String process, String[] fields, long now) {
    open.put(process + "/" + fields[1], new OpenCall(process, List.of(fields), now));
  }

  /** Completes an operation; empty for a read without a result. */
  Optional<RegisterUse> returned(String process, String[] fields, long now) {
    OpenCall call = open.remove(process + "/" + fields[1]);
    if (call == null) {
      throw new IllegalStateException(process + " returned from a use that it never began");
    }
    Action action = Action.valueOf(call.fields().get(3));
    return switch (fields[2]) {
      case "OK" -> Optional.of(operation(call, action, fields[3], now, Outcome.OK));
      case "UNEQUAL" -> Optional.of(operation(call, action, fields[3], now, Outcome.REFUSED));
      // No comparison took place, so this is recorded as a rejected write.
      case "REFUSED" -> Optional.of(operation(call, Action.WRITE, fields[3], now, Outcome.REFUSED));
      default -> unknown(call);
    };
  }

  /** Completes a killed process's pending writes with an unknown outcome. */
  List<RegisterUse> killed(String process) {
    List<RegisterUse> unknown = new ArrayList<>();
    for (OpenCall call : List.copyOf(open.values())) {
      if (call.process().equals(process)) {
        open.remove(process + "/" + call.fields().get(1));
        unknown(call).ifPresent(unknown::add);
      }
    }
    return unknown;
  }

  private static Optional<RegisterUse> unknown(OpenCall call) {
    Action action = Action.valueOf(call.fields().get(3));
    return action == Action.READ
        ? Optional.empty()
        : Optional.of(
            operation(call, action, call.fields().get(5), Long.MAX_VALUE, Outcome.UNKNOWN));
  }

  private static RegisterUse operation(
      OpenCall call, Action action, String value, long returnNanos, Outcome outcome) {
    return new RegisterUse(
        call.process(),
        call.fields().get(2),
        action,
        call.fields().get(4),
        value,
        call.callNanos(),
        returnNanos,
        outcome);
  }
}
