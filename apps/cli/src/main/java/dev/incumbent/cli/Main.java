package dev.incumbent.cli;

import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.TypeConversionException;

/** The entry point of the command line. */
@Command(
    name = "incumbent",
    description =
        "Leader election with fencing tokens: elects one leader among replicas, and rejects "
            + "writes from stale leaders.",
    synopsisSubcommandLabel = "COMMAND",
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    scope = ScopeType.INHERIT,
    sortOptions = false,
    sortSynopsis = false,
    usageHelpAutoWidth = true,
    footer = {
      "",
      "Exit codes: 0 success, 1 negative result (such as not found or a stale token), 2 "
          + "bad input, 3 no coordinator or no quorum, 4 outcome unknown, 125 Incumbent failed. "
          + "'run' returns its command's exit code. See docs/reference/cli.md."
    })
public final class Main {
  /** The commands that halt without heap, so that they are restarted. */
  private static final List<String> HALTING = List.of("run", "agent", "exporter", "ui");

  @Mixin private GlobalOptions options = new GlobalOptions();

  Main(Surroundings surroundings) {
    options.surroundings(surroundings);
  }

  @Command(description = "Prints the help of a command.")
  void help(@Parameters(paramLabel = "COMMAND", arity = "0..*") @Nullable List<String> names) {
    CommandLine command = commandLine(options.surroundings());
    for (String name : names == null ? List.<String>of() : names) {
      command = command.getSubcommands().get(name);
      if (command == null) {
        throw new IllegalArgumentException("unknown command '" + name + "': see 'incumbent help'");
      }
    }
    command.usage(command.getOut());
  }

  @Command(description = "Prints the version.")
  void version() {
    options.surroundings().out().println(new Version().getVersion()[0]);
  }

  /** Runs the command line with this process's streams and environment, and exits. */
  public static void main(String[] args) {
    long startNanos = System.nanoTime();
    // Output is in English and scripts parse it, so numbers and times must not be localized.
    Locale.setDefault(Locale.ROOT);
    // By default the JVM starts processes through its jspawnhelper binary. That fails after a
    // package update replaces the JDK, so a long-running standby could not start its command.
    System.getProperties().putIfAbsent("jdk.lang.Process.launchMechanism", "FORK");
    HostNames.shortenDnsCache();
    // First, because a log handler keeps the stream that it finds.
    PrintStream messages = LogQueue.install();
    LogLevels.configure();
    Surroundings surroundings = Surroundings.ofProcess().with(messages, startNanos);
    String[] arguments = ProcessText.arguments(args);
    LogLine.redactWith(new Redactor(surroundings.environment(), arguments));
    CommandLine top = commandLine(surroundings, Commands.neededFor(arguments), arguments);
    IExecutionStrategy strategy = top.getExecutionStrategy();
    top.setExecutionStrategy(parsed -> {
      if (parsed.hasSubcommand() && HALTING.contains(parsed.subcommand().commandSpec().name())) {
        Halt.whenOutOfHeap();
      }
      return strategy.execute(parsed);
    });
    int code = top.execute(arguments);
    if (surroundings.out().checkError()) {
      code = LostResult.report(top.getParseResult(), code, top.<Main>getCommand().options.output());
    }
    System.exit(code);
  }

  /** Runs the command line; returns the exit code. */
  public static int execute(Surroundings surroundings, String... args) {
    return commandLine(surroundings, Commands.neededFor(args), args).execute(args);
  }

  /** The commands with their options, ready to run. */
  public static CommandLine commandLine(Surroundings surroundings) {
    return commandLine(surroundings, Commands.all());
  }

  private static CommandLine commandLine(
      Surroundings surroundings, List<Class<?>> commands, String... args) {
    Main main = new Main(surroundings);
    main.options.redactor(new Redactor(surroundings.environment(), args));
    CommandLine commandLine = new CommandLine(main, new CommandFactory(main.options));
    commands.forEach(commandLine::addSubcommand);
    commandLine.getSubcommands().values().forEach(Main::inheritCredential);
    HelpLayout.install(commandLine);
    commandLine.setOut(surroundings.outWriter());
    commandLine.setErr(surroundings.errWriter());
    commandLine.registerConverter(Path.class, Main::path);
    commandLine.registerConverter(Duration.class, new DurationConverter());
    commandLine.setExecutionStrategy(new ArgumentCheck());
    commandLine.setCaseInsensitiveEnumValuesAllowed(true);
    // An argument that starts with '@' is a literal value, possibly for the command of `run`.
    commandLine.setExpandAtFiles(false);
    commandLine.setExecutionExceptionHandler(new FailurePrinter(main.options));
    commandLine.setParameterExceptionHandler(new BadInputPrinter(main.options));
    return commandLine;
  }

  /** The parser cannot pass this option down itself, because {@code server} has its own. */
  private static void inheritCredential(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    if (spec.findOption("--credential") == null) {
      spec.addOption(
          spec.root().findOption("--credential").toBuilder()
              .inherited(true)
              .hasInitialValue(false)
              .build());
    }
    command.getSubcommands().values().forEach(Main::inheritCredential);
  }

  private static Path path(String text) {
    try {
      return ProcessText.path(text);
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(e.getMessage());
    }
  }
}
