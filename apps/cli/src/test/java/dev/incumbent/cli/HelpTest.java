package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

class HelpTest {
  @Test
  void groupsEveryCommandAndListsTheGlobalOptionsOnceAndLast() {
    String help = CommandLineRun.of("--help").out();

    for (String name : Main.commandLine(Surroundings.ofProcess()).getSubcommands().keySet()) {
      assertThat(help).containsOnlyOnce("\n  " + name + "  ");
    }
    String other = help.substring(help.indexOf("Other commands:"), help.indexOf("Exit codes"));
    assertThat(
            other
                .lines()
                .filter(line -> line.matches("  \\S.*"))
                .limit(3)
                .map(line -> line.strip().split(" ")[0]))
        .isSubsetOf("gameday", "completion", "help");
    assertThat(help.substring(0, help.indexOf("Global options"))).doesNotContain("--coordinator");
    assertThat(help).containsOnlyOnce("--coordinator=").containsOnlyOnce("--credential=");
    assertThat(CommandLineRun.of("member", "add", "--help").out())
        .contains("--force")
        .doesNotContain("--coordinator=", "--credential=", "--version");
  }

  @Test
  @Tag("cli")
  void everyExampleIsShownAndParses() {
    HelpLayout.EXAMPLES.forEach((command, example) -> {
      assertThat(example).startsWith(command);
      assertThat(CommandLineRun.of((command + " --help").strip().split(" ")).out())
          .contains("\n  incumbent " + example + "\n");
      Main.commandLine(Surroundings.ofProcess()).parseArgs(example.split(" "));
    });
  }

  @ParameterizedTest
  @CsvSource({
    "stauts, status",
    "stauts --help, status",
    "lsit, list",
    "member remvoe a, remove",
    "status --timout=1s, --timeout"
  })
  void suggestsTheNameThatWasMeant(String typed, String meant) {
    CommandLineRun run = CommandLineRun.of(typed.split(" "));

    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err()).contains("did you mean '" + meant + "'?");
  }

  @Test
  void suggestsNothingForAnUnrelatedWord() {
    assertThat(CommandLineRun.of("banana").err()).doesNotContain("did you mean");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--credential absent.pem status",
        "status --credential absent.pem",
        "member --credential absent.pem list",
        "member list --credential absent.pem",
        "--credential absent.pem server --check --listen 127.0.0.1:1 --data unused"
      })
  void credentialOptionOverridesTheUriAndTheEnvironment(String words) {
    Map<String, String> environment =
        Map.of(
            "INCUMBENT_COORDINATOR", "incumbent://127.0.0.1:1?credential=uri.pem",
            "INCUMBENT_CREDENTIAL", "environment.pem");

    assertThat(CommandLineRun.with(environment, "", words.split(" ")).err())
        .contains("absent.pem' does not exist");
  }

  @Test
  void credentialOptionIsRejectedForAStore() {
    assertThat(CommandLineRun.at("jdbc:h2:mem:x", "list", "--credential", "a.pem").err())
        .contains("--credential does not apply");
  }

  @ParameterizedTest
  @CsvSource({
    "help, --help",
    "help run, run --help",
    "-q help fence put, fence put --help",
    "version, --version"
  })
  void commandPrintsTheSameAsItsOption(String command, String option) {
    assertThat(CommandLineRun.of(command.split(" ")))
        .isEqualTo(CommandLineRun.of(option.split(" ")));
  }

  @Test
  void helpRejectsAnUnknownCommand() {
    CommandLineRun run = CommandLineRun.of("help", "fence", "banana");

    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err()).contains("unknown command 'banana'");
  }

  @Test
  void listsTheCommandsOnStderrIfNoneIsGiven() {
    assertThat(CommandLineRun.of())
        .isEqualTo(new CommandLineRun(2, "", CommandLineRun.of("--help").out()));
    assertThat(CommandLineRun.of("fence"))
        .isEqualTo(new CommandLineRun(2, "", CommandLineRun.of("fence", "--help").out()));
  }

  @Test
  void listsEveryOptionOnceAndNoHiddenOne() {
    Main.commandLine(Surroundings.ofProcess())
        .getSubcommands()
        .values()
        .forEach(HelpTest::assertOptions);
  }

  private static void assertOptions(CommandLine command) {
    String help = command.getUsageMessage(CommandLine.Help.Ansi.OFF);
    for (OptionSpec option : command.getCommandSpec().options()) {
      if (option.hidden()) {
        assertThat(help).doesNotContain(option.longestName());
      } else if (!option.inherited() && !option.usageHelp() && !option.versionHelp()) {
        String row = " {2,6}(\\S+, )?" + option.longestName() + "([ =,\\[].*)?";
        assertThat(help.lines().filter(it -> it.matches(row))).as(row).hasSize(1);
      }
    }
    command.getSubcommands().values().forEach(HelpTest::assertOptions);
  }

  @Test
  void runListsItsCommonOptionsFirstAndDoesNotWrapItsExitCodes() {
    String help = CommandLineRun.of("run", "--help").out();

    assertThat(help)
        .containsSubsequence("Common options:", "--cron=", "Schedules:", "--adjust-for-dst ");
    String codes = help.substring(help.indexOf("    0  "), help.indexOf("  127  "));
    assertThat(codes.lines()).allMatch(line -> line.startsWith("  "));
  }
}
