package dev.incumbent.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.ExitCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LaboratoryCommandsTest {
  @ParameterizedTest
  @ValueSource(strings = {"demo", "simulate", "lab", "faults", "bench"})
  void appearInTheHelpWithTheGlobalOptions(String command) {
    CommandLineRun help = CommandLineRun.of(command, "--help");

    assertThat(help.exitCode()).as(help.err()).isZero();
    assertThat(help.out()).contains("Usage: incumbent " + command, "--coordinator");
    assertThat(CommandLineRun.of("--help").out()).contains("\n  " + command + " ");
  }

  @Test
  void rejectASeededBugWhoseClassIsMissing() {
    CommandLineRun run = CommandLineRun.of("demo", "--break", "fence");

    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err()).contains("requires the faulty implementations");
  }
}
