package dev.incumbent.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.Main;
import dev.incumbent.cli.Surroundings;
import java.util.Set;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ScopeType;

class CommandLineApiTest {
  /** What these say is for people who try Incumbent out, and may change. */
  private static final Set<String> UNPROMISED =
      Set.of("bench", "demo", "faults", "lab", "simulate");

  /** Exit codes of which one has changed. */
  public static final class OtherCodes {
    public static final int DONE = 0;
    public static final int NO = 5;
  }

  private enum Answer {
    YES,
    NO
  }

  private enum Yes {
    YES
  }

  @Test
  void keepsEveryRecordedCommandAndFlag() throws Exception {
    Promises actual = new Promises();
    CommandSpec incumbent = Main.commandLine(Surroundings.ofProcess()).getCommandSpec();
    CommandLineApi.addCommand(actual, incumbent, UNPROMISED);
    CommandLineApi.addDefaults(actual);
    actual.add("exit codes", CommandLineApi.exitCodes(ExitCode.class));
    actual.add("exit codes", CommandLineApi.failures(ExitCode::of));
    actual.check("command-line.txt");
  }

  @Test
  void detectsAnIncompatibleChangeToAnOption() {
    convicts(option(), OptionSpec.builder("-a"), "no longer has: --all");
    convicts(option(), OptionSpec.builder("--all"), "no longer has: -a");
    convicts(option(), option().arity("1"), "no longer has: --all");
    convicts(option().arity("1"), option(), "no longer has: --all VALUE");
    convicts(option(), option().required(true), "has a new demand: must give --all");
    convicts(option().type(Answer.class), option().type(Yes.class), "no longer has: --all no");
    convicts(
        option().type(String[].class).splitRegex(","),
        option().type(String[].class),
        "no longer has: --all VALUE,VALUE");
    convicts(
        option().arity("1").initialValue("1s"),
        option().arity("1").initialValue("2s"),
        "no longer has: --all is 1s unless given");
    convicts(
        option().arity("0..1").fallbackValue("1s"),
        option().arity("0..1").fallbackValue("2s"),
        "no longer has: --all alone means 1s");
    convicts(
        option().scopeType(ScopeType.INHERIT),
        option(),
        "no longer has: --all may follow the name of a command");
  }

  @Test
  void detectsAnIncompatibleChangeToAnArgument() {
    convicts(argument(0, "1"), argument(1, "1"), "no longer has: argument 0");
    convicts(
        argument(0, "0..1"),
        argument(0, "1").required(true),
        "has a new demand: must give argument 0");
    convicts(argument(0, "0..*"), argument(0, "0..1"), "no longer has: argument 0 and more");
  }

  @Test
  void detectsARemovedCommandAndAllowsAdditions() {
    CommandSpec old = command().addSubcommand("get", CommandSpec.create().aliases("read"));
    CommandSpec grown =
        command()
            .addSubcommand("get", CommandSpec.create().aliases("read").addOption(option().build()))
            .addSubcommand("put", CommandSpec.create().addOption(option().required(true).build()));

    assertThat(api(old).brokenBy(api(command()))).containsExactly("x get is gone");
    assertThat(api(old).brokenBy(api(command().addSubcommand("get", CommandSpec.create()))))
        .containsExactly("x get no longer has: is also called read");
    assertThat(api(old).brokenBy(api(grown))).isEmpty();
  }

  @Test
  void detectsAChangedExitCode() throws Exception {
    assertThat(CommandLineApi.exitCodes(ExitCode.class)).contains("1 is NO");
    assertThat(CommandLineApi.exitCodes(OtherCodes.class)).contains("0 is DONE", "5 is NO");
    assertThat(CommandLineApi.failures(ExitCode::of)).contains("no-quorum ends with 3");
    assertThat(CommandLineApi.failures(_ -> 1)).contains("no-quorum ends with 1");
  }

  private static void convicts(OptionSpec.Builder before, OptionSpec.Builder after, String fault) {
    convicts(before.build(), after.build(), fault);
  }

  private static void convicts(
      PositionalParamSpec.Builder before, PositionalParamSpec.Builder after, String fault) {
    convicts(before.build(), after.build(), fault);
  }

  private static void convicts(ArgSpec before, ArgSpec after, String fault) {
    assertThat(api(command().add(before)).brokenBy(api(command().add(after))))
        .contains("x " + fault);
  }

  private static OptionSpec.Builder option() {
    return OptionSpec.builder("--all", "-a");
  }

  private static PositionalParamSpec.Builder argument(int index, String arity) {
    return PositionalParamSpec.builder().index("" + index).arity(arity);
  }

  private static CommandSpec command() {
    return CommandSpec.create().name("x");
  }

  private static Promises api(CommandSpec command) {
    Promises promises = new Promises();
    CommandLineApi.addCommand(promises, command, Set.of());
    return promises;
  }
}
