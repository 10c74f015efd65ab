import dev.incumbent.cli.Main;
import dev.incumbent.cli.Surroundings;
import picocli.CommandLine;

/** Prints every command's {@code --help} as one Markdown page, for {@code bin/site}. */
final class HelpPage {
  private HelpPage() {}

  public static void main(String[] args) {
    System.out.printf("# Command help%n%n[CLI](docs/reference/cli.md) has the conventions.%n");
    CommandLine top = Main.commandLine(Surroundings.ofProcess());
    print(top.setUsageHelpAutoWidth(false).setUsageHelpWidth(100));
  }

  private static void print(CommandLine command) {
    if (command.getCommandSpec().usageMessage().hidden()) {
      return;
    }
    System.out.printf(
        "%n## %s%n%n```text%n%s```%n",
        command.getCommandSpec().qualifiedName(),
        command.getUsageMessage(CommandLine.Help.Ansi.OFF));
    command.getSubcommands().values().stream().distinct().forEach(HelpPage::print);
  }
}
