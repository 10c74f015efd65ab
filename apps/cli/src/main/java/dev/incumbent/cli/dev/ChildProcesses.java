package dev.incumbent.cli.dev;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.CpuTime;
import dev.incumbent.hosts.Watchdog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Starts child processes, usually JVMs with this JVM's class path. They end with this process at
 * the latest.
 *
 * <p>Thread-safe.
 */
public final class ChildProcesses implements AutoCloseable {
  /**
   * The property in which the launcher passes its class-data sharing option, which halves startup
   * time.
   */
  private static final String ARCHIVE_PROPERTY = "incumbent.archive";

  private static final List<String> VM_OPTIONS =
      List.of(
          "-XX:+IgnoreUnrecognizedVMOptions",
          "--sun-misc-unsafe-memory-access=allow",
          "--enable-native-access=ALL-UNNAMED",
          "-XX:+UseSerialGC",
          // A JVM that cannot use the archive continues without a warning.
          "-Xlog:disable",
          "-Xlog:all=error:stderr");

  private static final Duration PATIENCE = Duration.ofSeconds(6);

  private final Watchdog watchdog = new Watchdog();
  private final List<ChildProcess> started = new CopyOnWriteArrayList<>();
  private final Path directory;
  private final Consumer<ChildProcess> onStart;
  private String classPath = System.getProperty("java.class.path");

  /** Appends each child's stderr to a file named after it in {@code directory}. */
  public ChildProcesses(Path directory) {
    this(directory, _ -> {});
  }

  /**
   * As {@link #ChildProcesses(Path)}.
   *
   * @param onStart receives each child that is started
   */
  public ChildProcesses(Path directory, Consumer<ChildProcess> onStart) {
    this.directory = directory;
    this.onStart = onStart;
  }

  /** Prepends an entry to the class path of the children that are started after this call. */
  public synchronized void classPathFirst(Path entry) {
    classPath = entry + System.getProperty("path.separator") + classPath;
  }

  /**
   * Starts a JVM.
   *
   * @param name the name of the process and its log file
   * @param options the JVM's options
   * @param call the main class and its arguments
   * @param lines receives each line of its stdout
   */
  public ChildProcess java(
      String name, List<String> options, List<String> call, Consumer<String> lines) {
    return java(UnaryOperator.identity(), name, options, call, lines);
  }

  /**
   * As {@link #java(String, List, List, Consumer)}.
   *
   * @param inside wraps the command to run it elsewhere, without changing its process id
   */
  ChildProcess java(
      UnaryOperator<List<String>> inside,
      String name,
      List<String> options,
      List<String> call,
      Consumer<String> lines) {
    List<String> command = javaCommand(classPath(), options, call);
    return start(inside.apply(command), name, lines);
  }

  /** Like {@link #java(String, List, List, Consumer)}, with {@code entry} as the class path. */
  public ChildProcess javaOn(
      Path entry, String name, List<String> options, List<String> call, Consumer<String> lines) {
    return start(javaCommand(entry.toString(), options, call), name, lines);
  }

  /** Starts any program. */
  public ChildProcess start(List<String> command, String name, Consumer<String> lines) {
    ChildProcess child;
    try {
      child = ChildProcess.start(name, command, Map.of(), log(name), watchdog, lines);
    } catch (UncheckedIOException e) {
      throw CommandFailedException.failed(String.valueOf(e.getMessage()));
    }
    started.add(child);
    onStart.accept(child);
    return child;
  }

  /** The command that starts a JVM. */
  public static List<String> javaCommand(
      String classPath, List<String> options, List<String> call) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(VM_OPTIONS);
    command.add(System.getProperty(ARCHIVE_PROPERTY, "-Xshare:auto"));
    command.addAll(options);
    command.addAll(List.of("-cp", classPath));
    command.addAll(call);
    return command;
  }

  private synchronized String classPath() {
    return classPath;
  }

  /** The CPU time of each thread of the running children, by thread id. */
  public SortedMap<String, CpuTime> cpuTimes() {
    TreeMap<String, CpuTime> times = new TreeMap<>();
    started.stream().filter(ChildProcess::isAlive).forEach(child -> times.putAll(child.cpuTimes()));
    return times;
  }

  /** The log file that receives the stderr of the children with this name. */
  public Path log(String name) {
    return directory.resolve(name + ".log");
  }

  /** The last line of their log file, or its path if it is empty. */
  public String lastWords(String name) {
    Path log = log(name);
    try {
      List<String> lines = Files.readAllLines(log);
      return lines.isEmpty() ? "see " + log : lines.getLast();
    } catch (IOException e) {
      return log + " cannot be read: " + e;
    }
  }

  /** Sends SIGTERM to every child, and kills those that have not exited after a few seconds. */
  @Override
  public void close() {
    List<ChildProcess> alive = started.stream().filter(ChildProcess::isAlive).toList();
    alive.forEach(c -> c.signal("CONT"));
    alive.forEach(c -> c.signal("TERM"));
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    try {
      for (ChildProcess child : alive) {
        var _ = child.awaitEnd(Duration.ofNanos(Math.max(0, deadline - System.nanoTime())));
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    watchdog.close();
  }
}
