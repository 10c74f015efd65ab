package dev.incumbent.soak;

import dev.incumbent.soak.Measure.Kind;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.ProcessSignals;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;

/**
 * A process that is measured. Its working and temporary directory is its own, and counts as its
 * stored bytes. Its log is beside that directory.
 */
final class Subject implements AutoCloseable {
  private final String name;
  private final Path directory;
  private final Path log;
  private final Process process;
  private final BufferedReader replies;

  /**
   * Starts the process.
   *
   * @param interactive whether it answers {@link #ask} on its standard output, instead of logging
   */
  Subject(String name, Path directory, ProcessBuilder command, boolean interactive)
      throws IOException {
    this.name = name;
    this.directory = Files.createDirectories(directory);
    this.log = directory.resolveSibling(name + ".log");
    command.directory(directory.toFile()).environment().put("TMPDIR", directory.toString());
    if (interactive) {
      command.redirectError(log.toFile());
    } else {
      command.redirectErrorStream(true).redirectOutput(log.toFile());
    }
    this.process = command.start();
    this.replies = process.inputReader();
  }

  String name() {
    return name;
  }

  /** Sends one line, and returns the line that answers it. */
  String ask(String request) throws IOException {
    requireAlive();
    process.getOutputStream().write((request + "\n").getBytes(StandardCharsets.UTF_8));
    process.getOutputStream().flush();
    await("answers " + request, replies::ready);
    return replies.readLine();
  }

  /** Fails immediately if the process exits. */
  void await(String description, Await.Condition condition) {
    Await.until(
        name + " " + description + "; see " + log,
        () -> {
          requireAlive();
          return condition.holds();
        });
  }

  void awaitLog(String text) {
    await("logs '" + text + "'", () -> Files.readString(log).contains(text));
  }

  Map<Measure, Long> read() throws IOException, InterruptedException {
    requireAlive();
    Map<Measure, Long> values = Probe.read(name, process.pid());
    values.put(new Measure(name, Kind.STORED_BYTES), size(directory.toFile()));
    return values;
  }

  /** A file that is deleted meanwhile counts as empty. */
  private static long size(File file) {
    File[] entries = file.listFiles();
    return entries == null ? file.length() : Arrays.stream(entries).mapToLong(Subject::size).sum();
  }

  private void requireAlive() throws IOException {
    if (!process.isAlive()) {
      throw new AssertionError(
          "%s exited with %d:%n%s".formatted(name, process.exitValue(), Files.readString(log)));
    }
  }

  @Override
  public void close() {
    ProcessSignals.killAndAwaitDescendants(process);
  }
}
