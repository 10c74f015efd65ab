package dev.incumbent.lab.bench.driver;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.lab.bench.deployment.ComparedSystem;

/** The errors that end a benchmark. */
public final class BenchmarkErrors {
  private BenchmarkErrors() {}

  /**
   * The error for an awaited event that did not happen, for example because a leader was starved of
   * CPU and replaced.
   */
  public static CommandFailedException unfinished(
      ComparedSystem system, IllegalStateException cause) {
    String message =
        "%s could not be measured: %s. If the machine had other work, try again without it"
            .formatted(system.name(), cause.getMessage());
    return new CommandFailedException(
        ExitCode.FAILED, Failure.of(FailureCode.UNAVAILABLE, message));
  }
}
