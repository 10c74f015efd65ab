package dev.incumbent.cli;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;

/** Ends a command with an exit code and a failure to print. */
public final class CommandFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int exitCode;
  private final transient Failure failure;

  public CommandFailedException(int exitCode, Failure failure) {
    super(failure.message());
    this.exitCode = exitCode;
    this.failure = failure;
  }

  /** A failure whose code decides the exit code. */
  public static CommandFailedException of(Failure failure) {
    return new CommandFailedException(ExitCode.of(failure.code()), failure);
  }

  public static CommandFailedException of(FailureCode code, String message) {
    return of(Failure.of(code, message));
  }

  /** Incumbent itself failed. */
  public static CommandFailedException failed(String why) {
    return new CommandFailedException(ExitCode.FAILED, Failure.of(FailureCode.UNAVAILABLE, why));
  }

  /** Bad input: {@code message} names the value and what is allowed. */
  public static CommandFailedException badInput(String message) {
    return of(BadInput.of(message));
  }

  public int exitCode() {
    return exitCode;
  }

  public Failure failure() {
    return failure;
  }
}
