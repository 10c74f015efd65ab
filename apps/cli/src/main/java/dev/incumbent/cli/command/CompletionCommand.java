package dev.incumbent.cli.command;

import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.Main;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code completion}: prints a completion script. */
@Command(
    name = "completion",
    description = {
      "Prints a shell completion script.",
      "Load it with: source <(incumbent completion bash)"
    })
public final class CompletionCommand implements Runnable {
  /** The supported shells. Both use the same script, which adapts itself to zsh. */
  enum ShellName {
    BASH,
    ZSH
  }

  @Parameters(index = "0", paramLabel = "SHELL", description = "bash or zsh.")
  private ShellName shell = ShellName.BASH;

  private final GlobalOptions options;

  public CompletionCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public void run() {
    String prefix =
        switch (shell) {
          case BASH -> "";
          case ZSH ->
              "autoload -U +X compinit && compinit\nautoload -U +X bashcompinit && bashcompinit\n";
        };
    options
        .surroundings()
        .out()
        .print(prefix + AutoComplete.bash("incumbent", Main.commandLine(options.surroundings())));
    options.surroundings().out().flush();
  }
}
