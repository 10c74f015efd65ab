package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.command.ShowCommand;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Command;

final class CommandsTest {
  @Test
  void loadsOnlyTheCommandThatIsNamed() {
    for (Class<?> command : Commands.all()) {
      if (command.getPackageName().startsWith("dev.incumbent.cli.")) {
        assertThat(Commands.neededFor(command.getAnnotation(Command.class).name()))
            .containsExactly(command);
      }
    }
    assertThat(Commands.neededFor("--version")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--coordinator run show orders",
        "--coordinator=jdbc:h2:x;a=b --json show run",
        "-q --timeout 1s --credential list show orders"
      })
  void findsTheCommandAfterGlobalOptions(String line) {
    assertThat(Commands.neededFor(line.split(" "))).containsExactly(ShowCommand.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"--help show", "help show", "--timeout show", "--jsno show", "Show", "sh-ow", ""})
  void loadsAllCommandsForHelpAndSuggestions(String line) {
    assertThat(Commands.neededFor(line.split(" "))).isEqualTo(Commands.all());
  }
}
