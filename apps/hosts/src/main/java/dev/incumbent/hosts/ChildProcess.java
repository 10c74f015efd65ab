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
  /** A process that has ended is gone for all others a moment before this JVM takes note of it. */
  private static final Duration NOTICE = Duration.ofSeconds(2);

  private final String name;
  private final Process process;
  private final Watchdog watchdog;
  private final PrintStream input;
  private final CompletableFuture<Void> silent = new CompletableFuture<>();
  private volatile boolean endExpected;

  private ChildProcess(String name, Process process, Watchdog watchdog) {
    this.name = name;
    this.process = process;
    this.watchdog = watchdog;
    this.input = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
  }

  /**
   * Starts it.
   *
   * @param environment what it has beside this process's own
   * @param errors the file that its stderr is appended to
   * @param lines is handed each line of its stdout
   * @throws UncheckedIOException if it cannot be started; the message says why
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
      var unused = process.onExit().thenRun(() -> watchdog.forget(process.pid()));
      ChildProcess child = new ChildProcess(name, process, watchdog);
      Thread reader = new Thread(() -> child.read(lines), "incumbent-child-" + name);
      reader.setDaemon(true);
      reader.start();
      return child;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start " + command.get(0) + ": " + cause(errors, e), e);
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
    } catch (IOException e) {
      // The pipe broke with the process: there are no more lines.
    } finally {
      silent.complete(null);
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

  /** Writes a line to its stdin; nothing happens if it is gone. */
  public void say(String line) {
    input.println(line);
  }

  /** Ends its stdin. */
  public void endInput() {
    input.close();
  }

  /**
   * Sends a signal by name: {@code KILL}, {@code STOP}, {@code CONT}, {@code TERM}. Nothing happens
   * if it has ended.
   */
  public void signal(String signal) {
    if (signal.equals("KILL") || signal.equals("TERM")) {
      expectEnd();
    }
    if (!watchdog.signal(signal, process.pid()) && !endsNow()) {
      throw new IllegalStateException("cannot send SIG" + signal + " to " + name);
    }
  }

  private boolean endsNow() {
    try {
      return awaitEnd(NOTICE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  /** Kills it at once; a time at which it still lived. */
  public long crash() {
    expectEnd();
    long before = System.nanoTime();
    var unused = process.destroyForcibly();
    return before;
  }

  /** Waits until it has ended, at most so long; whether it has. */
  public boolean awaitEnd(Duration atMost) throws InterruptedException {
    return process.waitFor(atMost.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** From now on its end is no surprise. */
  public void expectEnd() {
    endExpected = true;
  }

  /** Whether this process has asked for its end, or said that it expects it. */
  public boolean isEndExpected() {
    return endExpected;
  }

  /**
   * Completes when its last line was handed on: that is later than its end, and as late as that of
   * whatever has inherited its stdout.
   */
  public CompletableFuture<Void> onSilence() {
    return silent.copy();
  }

  /** Completes when it has ended. */
  public CompletableFuture<Void> onEnd() {
    return process.onExit().thenApply(ended -> null);
  }

  /** The exit code of a process that has ended. */
  public int exitCode() {
    return process.exitValue();
  }

  /** What its CPU clock shows, in the kernel's ticks. */
  public long cpuTicks() {
    return ProcessFile.cpuTicks(pid());
  }

  /** What each of its threads has had of the CPUs, by the thread's id; empty if it is gone. */
  public Map<String, CpuTime> cpuTimes() {
    return ProcessFile.cpuTimes(pid());
  }

  /** The CPUs that it may run on, as {@code taskset} lists them. */
  public String cpus() {
    String told = Shell.run("taskset", "-c", "-p", Long.toString(pid()));
    return told.substring(told.lastIndexOf(' ') + 1);
  }

  /** Lets all its threads, and those to come, run on these CPUs only; nothing if it is gone. */
  public void runOn(String cpus) {
    var unused = Shell.ask(List.of("taskset", "-a", "-c", "-p", cpus, Long.toString(pid())));
  }

  /** Whether the kernel calls it stopped. */
  public boolean isStopped() {
    return ProcessFile.state(pid()).equals("T");
  }
}
