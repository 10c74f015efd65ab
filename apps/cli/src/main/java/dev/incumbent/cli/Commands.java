package dev.incumbent.cli;

import dev.incumbent.cli.agent.AgentCommand;
import dev.incumbent.cli.certs.CertsCommand;
import dev.incumbent.cli.command.CheckCommand;
import dev.incumbent.cli.command.CompletionCommand;
import dev.incumbent.cli.command.ConfirmDeadCommand;
import dev.incumbent.cli.command.DeleteCommand;
import dev.incumbent.cli.command.DeleteElectionCommand;
import dev.incumbent.cli.command.DevCommand;
import dev.incumbent.cli.command.ExporterCommand;
import dev.incumbent.cli.command.FenceCommand;
import dev.incumbent.cli.command.GamedayCommand;
import dev.incumbent.cli.command.GetCommand;
import dev.incumbent.cli.command.HandoverCommand;
import dev.incumbent.cli.command.ListCommand;
import dev.incumbent.cli.command.ObserveCommand;
import dev.incumbent.cli.command.PauseCommand;
import dev.incumbent.cli.command.PredecessorCommand;
import dev.incumbent.cli.command.PutCommand;
import dev.incumbent.cli.command.RaiseFloorCommand;
import dev.incumbent.cli.command.ResumeCommand;
import dev.incumbent.cli.command.RevokeCommand;
import dev.incumbent.cli.command.RunCommand;
import dev.incumbent.cli.command.SchemaCommand;
import dev.incumbent.cli.command.ShowCommand;
import dev.incumbent.cli.command.StatusCommand;
import dev.incumbent.cli.command.UiCommand;
import dev.incumbent.cli.command.WaitCommand;
import dev.incumbent.cli.doctor.DoctorCommand;
import dev.incumbent.cli.jobs.JobsCommand;
import dev.incumbent.cli.server.BackupCommand;
import dev.incumbent.cli.server.ClientsCommand;
import dev.incumbent.cli.server.MemberCommand;
import dev.incumbent.cli.server.RestoreCommand;
import dev.incumbent.cli.server.ServerCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import picocli.CommandLine.Command;

/** The commands' classes. */
final class Commands {
  /** {@link HelpLayout} assigns each to a group of the help. */
  private static final List<Class<?>> OWN =
      List.of(
          RunCommand.class,
          AgentCommand.class,
          JobsCommand.class,
          ServerCommand.class,
          DevCommand.class,
          StatusCommand.class,
          MemberCommand.class,
          ClientsCommand.class,
          CertsCommand.class,
          DoctorCommand.class,
          ListCommand.class,
          ShowCommand.class,
          ObserveCommand.class,
          WaitCommand.class,
          CheckCommand.class,
          UiCommand.class,
          ExporterCommand.class,
          HandoverCommand.class,
          RevokeCommand.class,
          PauseCommand.class,
          ResumeCommand.class,
          ConfirmDeadCommand.class,
          FenceCommand.class,
          PredecessorCommand.class,
          RaiseFloorCommand.class,
          DeleteElectionCommand.class,
          PutCommand.class,
          GetCommand.class,
          DeleteCommand.class,
          BackupCommand.class,
          RestoreCommand.class,
          SchemaCommand.class,
          CompletionCommand.class,
          GamedayCommand.class);

  /** The commands that the lab adds, which the distribution does not include. */
  private static final List<String> LAB = List.of("demo", "simulate", "lab", "faults", "bench");

  /** The global options that take a value. {@code bin/java.sh} skips the same ones. */
  private static final List<String> VALUED = List.of("--coordinator", "--credential", "--timeout");

  private static final List<String> FLAGS = List.of("--json", "-q", "--quiet");
  private static final List<String> VERSION = List.of("--version", "-V", "version");

  private Commands() {}

  /** Explains the arguments that the top level did not recognize, if they start a lab command. */
  static Optional<String> explainUnmatched(List<String> unmatched) {
    return unmatched.stream()
        .limit(1)
        .filter(LAB::contains)
        .findFirst()
        .map(name ->
            "command '%s' is available only in a source checkout: run ./incumbent %s there"
                .formatted(name, name));
  }

  /** The built-in commands, and those that other jars add. */
  static List<Class<?>> all() {
    List<Class<?>> all = new ArrayList<>(OWN);
    for (CommandSource source : ServiceLoader.load(CommandSource.class)) {
      all.addAll(source.commands());
    }
    return all;
  }

  /**
   * The commands that the parser needs for these arguments. Loading all of them takes longer than
   * most commands run, so only one is loaded if nothing but global options precedes its name.
   */
  static List<Class<?>> neededFor(String... args) {
    if (args.length == 1 && VERSION.contains(args[0])) {
      return List.of();
    }
    for (int at = 0; at < args.length; at++) {
      if (VALUED.contains(args[at])) {
        at++;
      } else if (!FLAGS.contains(args[at]) && !VALUED.contains(args[at].split("=", 2)[0])) {
        return named(args[at]);
      }
    }
    return all();
  }

  private static List<Class<?>> named(String name) {
    String className = name.replace("-", "") + "Command";
    for (Class<?> command : OWN) {
      // The class's name comes first, because reading an annotation loads all the subcommands.
      if (command.getSimpleName().equalsIgnoreCase(className)
          && command.getAnnotation(Command.class).name().equals(name)) {
        return List.of(command);
      }
    }
    return all();
  }
}
