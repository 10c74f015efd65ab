package dev.incumbent.cli.command;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.FailureCode;
import dev.incumbent.spi.ForeignHolder;
import java.time.Duration;

/** Failures that several commands report. */
final class CommandFailures {
  private CommandFailures() {}

  static CommandFailedException noSuchElection(ElectionName election) {
    return no(
        "election '%s' does not exist. `incumbent list` shows the names; a job's starts with job/"
            .formatted(election));
  }

  static CommandFailedException heldByAnotherElector(ElectionName election, ForeignHolder holder) {
    String message =
        "election '%s' is held by '%s', an elector that is not Incumbent%s"
            .formatted(
                election,
                holder.identity().replaceAll("\\p{Cc}", "?"),
                holder.renewed().map(it -> " (last renewed " + it + ")").orElse(""));
    return CommandFailedException.of(FailureCode.NOT_FOUND, message);
  }

  /** A wait that changes nothing has timed out. */
  static CommandFailedException waitTimedOut(String what, Duration timeout) {
    return CommandFailedException.of(
        FailureCode.UNAVAILABLE, what + " within " + timeout.toMillis() + " ms");
  }

  /** A wait for a requested change has timed out. */
  static CommandFailedException outcomeUnknown(String what, Duration timeout) {
    return CommandFailedException.of(
        FailureCode.OUTCOME_UNKNOWN,
        what
            + " was requested but did not complete within "
            + timeout.toMillis()
            + " ms; it may still happen");
  }

  static CommandFailedException no(String message) {
    return CommandFailedException.of(FailureCode.NOT_FOUND, message);
  }
}
