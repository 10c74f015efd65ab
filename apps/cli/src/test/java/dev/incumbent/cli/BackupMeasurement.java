package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Prints the time and the heap that {@code backup}, {@code backup --data} and {@code restore} need.
 * The time is that of the whole process with a heap of 256 MiB, including its start and the sync of
 * its file. The heap is the smallest power of two, from 16 MiB, with which the command succeeds.
 *
 * <pre>
 * ./verify -pl apps/cli -am -Dtest=BackupMeasurement -Dincumbent.measure=RUNS
 * </pre>
 */
@EnabledIfSystemProperty(named = "incumbent.measure", matches = "[1-9]\\d*")
final class BackupMeasurement {
  private static final int HEAP_MIB = 256;

  @TempDir Path directory;

  private int files;

  private interface Command {
    String[] writing(String path);
  }

  @ParameterizedTest
  @ValueSource(ints = {25, 256})
  void measure(int storeMib) throws Exception {
    try (FilledNode node = new FilledNode(directory)) {
      node.start(storeMib);
      String first = directory.resolve("0").toString();
      String store = storeMib + " MiB, ";
      report(node, store + "backup", to -> new String[] {"backup", to});
      node.kill();
      report(
          node, store + "backup --data", to -> new String[] {"backup", to, "--data=" + node.data});
      report(node, store + "restore", to -> new String[] {"restore", first, "--data=" + to});
    }
  }

  private void report(FilledNode node, String name, Command command) throws Exception {
    List<Double> seconds = new ArrayList<>();
    for (int i = 0; i < Integer.getInteger("incumbent.measure"); i++) {
      long start = System.nanoTime();
      CommandLineRun run = run(node, HEAP_MIB, command);
      seconds.add((System.nanoTime() - start) / 1e9);
      assertThat(run.exitCode()).as(run.err()).isZero();
    }
    seconds.sort(null);
    int heap = 16;
    while (heap < HEAP_MIB && run(node, heap, command).exitCode() != 0) {
      heap *= 2;
    }
    System.out.println(
        String.format(
            Locale.ROOT,
            "%s: %.1f s (%.1f to %.1f), heap %d MiB",
            name,
            seconds.get(seconds.size() / 2),
            seconds.getFirst(),
            seconds.getLast(),
            heap));
  }

  private CommandLineRun run(FilledNode node, int heapMib, Command command) throws Exception {
    return node.commands.run(
        List.of("-Xmx" + heapMib + "m", "-XX:+UseSerialGC", "-XX:+ExitOnOutOfMemoryError"),
        command.writing(directory.resolve(Integer.toString(files++)).toString()));
  }
}
