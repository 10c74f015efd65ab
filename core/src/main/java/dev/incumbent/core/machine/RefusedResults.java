package dev.incumbent.core.machine;

import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import java.util.Optional;

/** Builds the failure results of the state machine. */
final class RefusedResults {
  private RefusedResults() {}

  static OperationResult failed(Failure failure) {
    return new OperationResult.Failed(failure);
  }

  /** The first failure that is present. */
  @SafeVarargs
  static Optional<Failure> first(Optional<Failure>... reasons) {
    for (Optional<Failure> reason : reasons) {
      if (reason.isPresent()) {
        return reason;
      }
    }
    return Optional.empty();
  }

  static OperationResult failed(FailureCode code, String message) {
    return failed(Failure.of(code, message));
  }

  static OperationResult rejected(String what, String value, String allowed) {
    return failed(Failure.rejected(what, OperationResult.Failed.shown(value), allowed));
  }

  static OperationResult notFound(String what, String value, String allowed) {
    return failed(
        new Failure(
            FailureCode.NOT_FOUND,
            "there is no " + what + " '" + value + "'; expected: " + allowed,
            value,
            allowed));
  }
}
