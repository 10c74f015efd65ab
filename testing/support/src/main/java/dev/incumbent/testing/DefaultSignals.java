package dev.incumbent.testing;

import java.util.List;
import java.util.stream.Stream;

/**
 * Starts processes with default signal handling.
 *
 * <p>A child inherits ignored signals: INT and QUIT below a shell's {@code &}, HUP below {@code
 * nohup}. Neither a shell nor a JVM can undo that, so a test of signals would depend on how the
 * build was started.
 */
public final class DefaultSignals {
  private DefaultSignals() {}

  /** Returns a command that resets the signals and then executes {@code command}. */
  public static List<String> around(List<String> command) {
    return Stream.concat(Stream.of("env", "--default-signal"), command.stream()).toList();
  }
}
