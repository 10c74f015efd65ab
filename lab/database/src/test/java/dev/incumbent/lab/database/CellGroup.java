package dev.incumbent.lab.database;

import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Watchdog;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The processes of the cells that share a server. A cell that fails leaves the group. */
final class CellGroup implements AutoCloseable {
  /** The minute of L-7, and half as much again for a busy machine. */
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(90);

  /** The build copies these jars, because one class path cannot hold both versions. */
  private static final Path AGROAL_2 = Path.of("target", "agroal-2");

  private record Member(ChildProcess process, BlockingQueue<String> answers) {}

  private final Path directory;
  private final Watchdog watchdog = new Watchdog();
  private final Map<Cell, Member> members = new LinkedHashMap<>();
  private final Map<Cell, String> failures = new LinkedHashMap<>();

  CellGroup(Path directory) {
    this.directory = directory;
  }

  void launch(Cell cell, int port) throws IOException {
    BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    List<String> command = Deployment.javaCommand(classPath(cell));
    command.addAll(
        List.of(
            "-Dp6spy.config.appender=com.p6spy.engine.spy.appender.Slf4JLogger",
            "-Dlogback.configurationFile=cell-logback.xml",
            CellApplication.class.getName(),
            cell.name(),
            Integer.toString(port)));
    ChildProcess process =
        ChildProcess.start(
            cell.name(),
            command,
            Map.of(),
            log(cell),
            watchdog,
            line -> {
              append(log(cell), line);
              if (line.startsWith(CellApplication.ANSWER)) {
                answers.add(line.substring(CellApplication.ANSWER.length()));
              }
            });
    var unused = process.onSilence().thenRun(() -> answers.add("the process has exited"));
    members.put(cell, new Member(process, answers));
  }

  private static String classPath(Cell cell) throws IOException {
    List<String> entries =
        new ArrayList<>(List.of(System.getProperty("java.class.path").split(File.pathSeparator)));
    if (cell.pool() == Pool.AGROAL_2) {
      try (Stream<Path> jars = Files.list(AGROAL_2)) {
        entries.addAll(0, jars.map(Path::toString).toList());
      }
    }
    return String.join(File.pathSeparator, entries);
  }

  Path log(Cell cell) {
    return directory.resolve(cell.name() + ".log").toAbsolutePath();
  }

  private static void append(Path log, String line) {
    try {
      Files.writeString(log, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Gives all cells a command, and waits for their answers. */
  void require(String step, String command) throws InterruptedException {
    long startNanos = System.nanoTime();
    members.values().forEach(it -> it.process().say(command));
    for (Cell cell : List.copyOf(members.keySet())) {
      Member member = members.get(cell);
      long leftNanos = startNanos + ANSWER_WITHIN.toNanos() - System.nanoTime();
      String answer = member.answers().poll(leftNanos, TimeUnit.NANOSECONDS);
      if (answer == null) {
        // Writes the threads' stacks to the log.
        member.process().signal("QUIT");
        member.process().awaitEnd(Duration.ofSeconds(1));
        answer = "no answer in " + ANSWER_WITHIN.toSeconds() + " s";
      }
      if (!answer.equals(CellApplication.OK)) {
        fail(cell, step + ", " + command + ": " + answer);
      }
    }
    System.out.printf(
        "%s: %s, %s: %d s%n",
        directory.getFileName(),
        step,
        command,
        Duration.ofNanos(System.nanoTime() - startNanos).toSeconds());
  }

  /** For a failure that no single cell can be blamed for. */
  void failAll(String failure) {
    List.copyOf(members.keySet()).forEach(cell -> fail(cell, failure));
  }

  private void fail(Cell cell, String failure) {
    members.remove(cell).process().crash();
    failures.put(cell, failure + "; see " + log(cell));
    System.out.println(cell.name() + " FAILED at " + failure);
  }

  boolean isEmpty() {
    return members.isEmpty();
  }

  Map<Cell, String> failures() {
    return Map.copyOf(failures);
  }

  @Override
  public void close() {
    members.values().forEach(it -> it.process().crash());
    watchdog.close();
  }
}
