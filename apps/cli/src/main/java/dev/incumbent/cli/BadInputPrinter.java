package dev.incumbent.cli;

import dev.incumbent.output.Output;
import java.util.Arrays;
import java.util.Collections;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;

/** Prints a command-line usage error, as JSON if {@code --json} was given, and exits with 2. */
final class BadInputPrinter implements IParameterExceptionHandler {
  private final GlobalOptions options;

  BadInputPrinter(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public int handleParseException(ParameterException thrown, String[] args) {
    CommandLine command = thrown.getCommandLine();
    String name = command.getCommandSpec().qualifiedName();
    boolean onlyName = name.equals(("incumbent " + String.join(" ", args)).strip());
    if (onlyName && !command.getSubcommands().isEmpty()) {
      command.usage(command.getErr());
      return ExitCode.BAD_INPUT;
    }
    // A --json that was itself rejected, as in the command of "run", does not select the format.
    boolean json =
        Collections.frequency(Arrays.asList(args), "--json")
            > ("--json".equals(thrown.getValue()) ? 1 : 0);
    Output output = options.output(json);
    // Use the top level's arguments: for "bench handover", the exception comes from handover.
    CommandLine top = command.getCommandSpec().root().commandLine();
    Optional<String> missing = Commands.explainUnmatched(top.getUnmatchedArguments());
    output.failure(BadInput.of(missing.orElse(String.valueOf(thrown.getMessage()))));
    if (!json && missing.isEmpty()) {
      Suggestions.forUnmatched(top)
          .or(() -> Suggestions.forUnmatched(command))
          .ifPresent(it -> output.warn("did you mean '" + it + "'?"));
      output.warn("see '" + name + " --help'");
    }
    return ExitCode.BAD_INPUT;
  }
}
