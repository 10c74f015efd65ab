package dev.incumbent.lab.bench;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.lab.bench.jobs.QueueBenchmark.QueueCase;
import java.util.List;
import picocli.CommandLine.Option;

/** The options of {@code bench queue}. */
final class QueueOptions {
  private static final int MIN_ROWS = 10;
  private static final int MAX_ROWS = 100_000;

  @Option(
      names = "--rows",
      split = ",",
      paramLabel = "N",
      description = "For queue: the sizes of the bursts. Default: 200 and 20000.")
  private List<Integer> rows = List.of();

  @Option(
      names = "--cases",
      split = ",",
      paramLabel = "CASE",
      description =
          "For queue: loopback, distant (1 ms away), slow-flush (5 ms), wake-up, freeze or kill."
              + " Default: all.")
  private List<QueueCase> cases = List.of();

  boolean isGiven() {
    return !rows.isEmpty() || !cases.isEmpty();
  }

  List<Integer> rows() {
    for (int size : rows) {
      if (size < MIN_ROWS || size > MAX_ROWS) {
        throw CommandFailedException.badInput(
            "--rows '%s' is out of range: allowed %s to %s".formatted(size, MIN_ROWS, MAX_ROWS));
      }
    }
    return rows.isEmpty() ? List.of(200, 20_000) : rows;
  }

  List<QueueCase> cases() {
    return cases.isEmpty() ? List.of(QueueCase.values()) : cases;
  }
}
