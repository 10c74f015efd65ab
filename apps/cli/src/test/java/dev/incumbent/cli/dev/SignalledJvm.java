package dev.incumbent.cli.dev;

import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.testing.DefaultSignals;
import java.util.List;
import java.util.function.Consumer;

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
}
