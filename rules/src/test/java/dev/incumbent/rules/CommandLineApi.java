package dev.incumbent.rules;

import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.http.LocalUsers;
import dev.incumbent.error.FailureCode;
import dev.incumbent.output.Output;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ScopeType;

/** What a script can say to the command line and read from its exit code, a line each. */
final class CommandLineApi {
  private final List<String> lines = new ArrayList<>();

  private CommandLineApi() {}

  /** Adds a command and those below it, but no hidden one and none of {@code unpromised}. */
  static void addCommand(Promises promises, CommandSpec command, Set<String> unpromised) {
    CommandLineApi api = new CommandLineApi();
    api.read(command);
    promises.add(command.qualifiedName(), api.lines);
    command.subcommands().values().stream()
        .map(CommandLine::getCommandSpec)
        .filter(sub -> !sub.usageMessage().hidden() && !unpromised.contains(sub.name()))
        .forEach(sub -> addCommand(promises, sub, unpromised));
  }

  private void read(CommandSpec command) {
    List.of(command.aliases()).forEach(alias -> lines.add("is also called " + alias));
    for (OptionSpec option : command.options()) {
      boolean ofEveryCommand = option.inherited() || option.usageHelp() || option.versionHelp();
      if (!ofEveryCommand || command.parent() == null) {
        List.of(option.names()).forEach(name -> addOption(name, option));
        addDemand(option.longestName(), option);
      }
    }
    for (PositionalParamSpec parameter : command.positionalParameters()) {
      String name = "argument " + parameter.index().min();
      lines.add(name + (parameter.arity().max() > 1 ? " and more" : ""));
      addValues(name, parameter);
      addDemand(name, parameter);
    }
  }

  private void addOption(String name, OptionSpec option) {
    if (option.arity().min() == 0) {
      lines.add(name);
    }
    if (option.arity().max() > 0) {
      lines.add(name + " VALUE");
      addValues(name, option);
    }
    if (option.scopeType() == ScopeType.INHERIT) {
      lines.add(name + " may follow the name of a command");
    }
    if (!option.fallbackValue().isEmpty()) {
      lines.add(name + " alone means " + option.fallbackValue());
    }
  }

  private void addValues(String name, ArgSpec argument) {
    if (!argument.splitRegex().isEmpty()) {
      lines.add(name + " VALUE" + argument.splitRegex() + "VALUE");
    }
    if (argument.type().isEnum()) {
      for (Object value : argument.type().getEnumConstants()) {
        lines.add(name + " " + Output.word((Enum<?>) value));
      }
    }
    Object unlessGiven = argument.initialValue();
    boolean nothing =
        unlessGiven == null || unlessGiven instanceof Collection<?> || ("" + unlessGiven).isEmpty();
    if (!nothing && !argument.required()) {
      lines.add(name + " is " + unlessGiven + " unless given");
    }
  }

  private void addDemand(String name, ArgSpec argument) {
    if (argument.required()) {
      lines.add(Promises.DEMAND + "give " + name);
    }
  }

  /** Adds the defaults of the options that every command has. */
  static void addDefaults(Promises promises) {
    promises.add(
        "incumbent",
        List.of(
            "--coordinator is $" + GlobalOptions.COORDINATOR_VARIABLE + " unless given",
            "--coordinator is " + GlobalOptions.DEFAULT_COORDINATOR + " without that",
            "--timeout is " + GlobalOptions.DEFAULT_TIMEOUT + " unless given"));
    promises.add(
        "incumbent agent", List.of("$" + LocalUsers.VARIABLE + " admits every local user"));
  }

  /** What each constant with an exit code means. */
  static List<String> exitCodes(Class<?> constants) throws IllegalAccessException {
    List<String> lines = new ArrayList<>();
    for (Field code : constants.getFields()) {
      lines.add(code.get(null) + " is " + code.getName());
    }
    return lines;
  }

  /** How a command ends that fails so. */
  static List<String> failures(ToIntFunction<FailureCode> exitCode) {
    return Stream.of(FailureCode.values())
        .map(failure -> Output.word(failure) + " ends with " + exitCode.applyAsInt(failure))
        .toList();
  }
}
