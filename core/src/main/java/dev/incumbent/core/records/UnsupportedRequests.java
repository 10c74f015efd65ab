package dev.incumbent.core.records;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;

/** The failures for features that a compare-and-set store does not support. */
final class UnsupportedRequests {
  private UnsupportedRequests() {}

  static Failure keyValueStore() {
    return rejected(
        "this coordinator has no fenced storage, because it stores only elections:"
            + " fence your own database or store instead");
  }

  static Failure backup() {
    return rejected(
        "this coordinator does not support backup: back up the store that holds its"
            + " records instead");
  }

  private static Failure rejected(String message) {
    return new Failure(FailureCode.REJECTED, message, "of this coordinator", "none");
  }
}
