package dev.incumbent.cli.dev;

import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.testing.DefaultSignals;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A child JVM that a test sends signals to, and that therefore must not inherit ignored ones. */
public final class SignalledJvm {
  private SignalledJvm() {}

  /** As {@link ChildProcesses#java(String, List, List, Consumer)}. */
  public static ChildProcess start(
      ChildProcesses children,
      String name,
      List<String> options,
      List<String> call,
      Consumer<String> lines) {
    return children.java(DefaultSignals::around, name, options, call, lines);
  }

  /** The same, with further variables as {@code NAME=VALUE}. */
  public static ChildProcess start(
      ChildProcesses children,
      String name,
      List<String> variables,
      List<String> options,
      List<String> call) {
    return children.java(
        command ->
            DefaultSignals.around(Stream.concat(variables.stream(), command.stream()).toList()),
        name,
        options,
        call,
        _ -> {});
  }
}
