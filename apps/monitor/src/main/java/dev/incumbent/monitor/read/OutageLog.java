package dev.incumbent.monitor.read;

import dev.incumbent.output.Output;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Receives the problem of each read, and prints one warning when an outage starts and one when it
 * ends.
 *
 * <p>Not thread-safe.
 */
public final class OutageLog implements Consumer<Optional<String>> {
  private final Output output;
  private final String data;
  private final String source;
  private boolean failing;

  /**
   * @param data what is read, such as "the elections"
   * @param source where it is read from, such as "the coordinator"
   */
  public OutageLog(Output output, String data, String source) {
    this.output = output;
    this.data = data;
    this.source = source;
  }

  @Override
  public void accept(Optional<String> problem) {
    if (problem.isPresent() != failing) {
      failing = problem.isPresent();
      output.warn(
          problem
              .map(why -> "cannot read " + data + ": " + why.replaceAll("[\\p{Cc}\\s]+", " "))
              .orElse(source + " is available again"));
    }
  }
}
