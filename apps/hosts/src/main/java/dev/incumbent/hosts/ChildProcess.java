package dev.incumbent.hosts;

import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A child process, started locally or on a {@link Host}. It passes on each complete line of its
 * stdout, accepts signals, and ends with this process.
 *
 * <p>Thread-safe. Lines are delivered in order on a dedicated thread.
 */
public final class ChildProcess {
  /** A signal to an exited process fails shortly before this JVM detects the exit. */
  private static final Duration EXIT_DETECTION_DELAY = Duration.ofSeconds(2);

  private final String name;
  private final Process process;
  private final Watchdog watchdog;
  private final PrintStream input;
  private final CompletableFuture<Void> stdoutClosed = new CompletableFuture<>();
  private volatile boolean endExpected;

  private ChildProcess(String name, Process process, Watchdog watchdog) {
    this.name = name;
    this.process = process;
    this.watchdog = watchdog;
    this.input = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
  }

  /**
   * Starts a process.
   *
   * @param environment variables added to this process's environment
   * @param errors the file that its stderr is appended to
   * @param lines receives each line of its stdout
   * @throws UncheckedIOException if it cannot be started; the message gives the cause
   */
  public static ChildProcess start(
      String name,
      List<String> command,
      Map<String, String> environment,
      Path errors,
      Watchdog watchdog,
      Consumer<String> lines) {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()));
    builder.environment().putAll(environment);
    try {
      Process process = builder.start();
      watchdog.watch(process.pid());
      var _ = process.onExit().thenRun(() -> watchdog.forget(process.pid()));
      ChildProcess child = new ChildProcess(name, process, watchdog);
      Thread reader = new Thread(() -> child.read(lines), "incumbent-child-" + name);
      reader.setDaemon(true);
      reader.start();
      return child;
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot start " + command.getFirst() + ": " + cause(errors, e), e);
    }
  }

  /** Many systems clean temporary directories periodically. */
  private static String cause(Path errors, IOException failure) {
    Path directory = errors.toAbsolutePath().getParent();
    return directory != null && Files.notExists(directory)
        ? "its directory " + directory + " was deleted while it was in use"
        : String.valueOf(failure.getMessage());
  }

  private void read(Consumer<String> lines) {
    try (Reader in = new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8)) {
      StringBuilder line = new StringBuilder();
      char[] buffer = new char[8192];
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        line.append(buffer, 0, read);
        for (int end = line.indexOf("\n"); end >= 0; end = line.indexOf("\n")) {
          lines.accept(line.substring(0, end));
          line.delete(0, end + 1);
        }
      }
    } catch (IOException _) {
      // The pipe closed with the process, so there are no more lines.
    } finally {
      stdoutClosed.complete(null);
    }
  }

  public String name() {
    return name;
  }

  public long pid() {
    return process.pid();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /** Writes a line to the process's stdin. Does nothing if the process has exited. */
  public void say(String line) {
    input.println(line);
  }

  /** Closes the process's stdin. */
  public void closeInput() {
    input.close();
  }

  /**
   * Sends a signal by name: {@code KILL}, {@code STOP}, {@code CONT} or {@code TERM}. Does nothing
   * if the process has exited. {@code STOP} waits until every thread has stopped.
   */
  public void signal(String signal) {
    if (signal.equals("KILL") || signal.equals("TERM")) {
      expectEnd();
    }
    if (!watchdog.signal(signal, process.pid()) && !hasJustExited()) {
      throw new IllegalStateException("cannot send SIG" + signal + " to " + name);
    }
    if (signal.equals("STOP")) {
      ProcessFile.awaitStopped(pid());
    }
  }

  private boolean hasJustExited() {
    try {
      return awaitEnd(EXIT_DETECTION_DELAY);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  /** Kills the process, and returns {@link System#nanoTime} from just before the kill. */
  public long crash() {
    expectEnd();
    long before = System.nanoTime();
    // Process.destroyForcibly would also close stdout, and lose the lines that are still unread.
    var _ = process.toHandle().destroyForcibly();
    return before;
  }

  /** Waits for the process to exit, and returns whether it did within the timeout. */
  public boolean awaitEnd(Duration timeout) throws InterruptedException {
    return process.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Marks the process's exit as expected. */
  public void expectEnd() {
    endExpected = true;
  }

  /** Whether this process has terminated the child or called {@link #expectEnd}. */
  public boolean isEndExpected() {
    return endExpected;
  }

  /**
   * Completes when the last line of stdout has been delivered. That is after the process, and every
   * process that inherited its stdout, has exited.
   */
  public CompletableFuture<Void> onSilence() {
    return stdoutClosed.copy();
  }

  /** Completes when the process has exited. */
  public CompletableFuture<Void> onEnd() {
    return process.onExit().thenApply(_ -> null);
  }

  /** Returns the exit code of a process that has exited. */
  public int exitCode() {
    return process.exitValue();
  }

  /** Returns the process's CPU time in kernel clock ticks. */
  public long cpuTicks() {
    return ProcessFile.cpuTicks(pid());
  }

  /** Returns each thread's CPU times by thread id; empty if the process has exited. */
  public Map<String, CpuTime> cpuTimes() {
    return ProcessFile.cpuTimes(pid());
  }

  /** Returns the process's CPU affinity, in the list format of {@code taskset}. */
  public String cpus() {
    String output = Shell.run("taskset", "-c", "-p", Long.toString(pid()));
    return output.substring(output.lastIndexOf(' ') + 1);
  }

  /** Pins all current and future threads to these CPUs. Does nothing after the process exits. */
  public void runOn(String cpus) {
    var _ = Shell.ask(List.of("taskset", "-a", "-c", "-p", cpus, Long.toString(pid())));
  }

  /** Whether the kernel reports the process as stopped by a signal. */
  public boolean isStopped() {
    return ProcessFile.state(pid()).equals("T");
  }
}
