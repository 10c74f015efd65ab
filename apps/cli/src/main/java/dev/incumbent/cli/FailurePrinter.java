package dev.incumbent.cli;

import dev.incumbent.error.Failure;
import dev.incumbent.error.IncumbentException;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.ParseResult;

/** Turns any exception from a command into one line and an exit code, never a stack trace. */
final class FailurePrinter implements IExecutionExceptionHandler {
  /** Matches a Java API setting in the library's messages. */
  private static final Pattern SETTING = Pattern.compile("\\bNodeConfig\\.([a-zA-Z]+)");

  private final GlobalOptions options;

  FailurePrinter(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public int handleExecutionException(
      Exception thrown, CommandLine commandLine, ParseResult result) {
    CommandFailedException failed = asCommandFailure(thrown);
    // These commands contact the nodes without GlobalOptions.connect.
    boolean member = commandLine.getCommandSpec().qualifiedName().startsWith("incumbent member");
    if (member && failed.exitCode() == ExitCode.UNREACHABLE && !options.namesCoordinator()) {
      options.output().aside(GlobalOptions.NO_COORDINATOR);
    }
    options.output().failure(failed.failure());
    return failed.exitCode();
  }

  static CommandFailedException asCommandFailure(Throwable thrown) {
    if ((thrown instanceof CompletionException || thrown instanceof ExecutionException)
        && thrown.getCause() != null) {
      return asCommandFailure(thrown.getCause());
    }
    if (thrown instanceof CommandFailedException failed) {
      return failed;
    }
    if (thrown instanceof IncumbentException refused) {
      return CommandFailedException.of(inOptions(refused.failure()));
    }
    if (thrown instanceof IllegalArgumentException badInput) {
      return CommandFailedException.badInput(String.valueOf(badInput.getMessage()));
    }
    return CommandFailedException.failed("internal error: " + thrown);
  }

  private static Failure inOptions(Failure refusal) {
    return new Failure(
        refusal.code(),
        inOptions(refusal.message()),
        refusal.value(),
        inOptions(refusal.allowed()));
  }

  /** Replaces the names of Java API settings with the matching command-line options. */
  static String inOptions(String text) {
    return SETTING
        .matcher(text.replace("RaiseFloor.forced", "raise-floor --force"))
        .replaceAll(
            named -> "--" + named.group(1).replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT));
  }
}
