package dev.incumbent.lab.faults;

import dev.incumbent.history.HistoryEvent;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Host;
import dev.incumbent.lab.faults.machine.LabRequirement;
import dev.incumbent.lab.faults.machine.SystemCallShim;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A process on its own lab host, which is restarted after each crash. Each start is an incarnation
 * with a unique name.
 *
 * <p>Not thread-safe.
 */
public final class LabProcess {
  /** How long a busy machine may take to start a process. */
  static final Duration START_TIMEOUT = Duration.ofMinutes(3);

  private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);

  private final Host host;
  private final Path log;
  private final Function<String, List<String>> command;
  private final RunRecorder recorder;
  private final Map<String, String> environment = new TreeMap<>();
  private final List<String> options = new ArrayList<>();
  private final Optional<SystemCallShim> shim;
  private int incarnation;
  private ChildProcess process;
  private volatile boolean ready;
  private long logOffset;

  /**
   * Starts the first incarnation.
   *
   * @param command returns the command for an incarnation name
   */
  LabProcess(
      Host host, Path directory, Function<String, List<String>> command, RunRecorder recorder) {
    this.host = host;
    this.log = directory.resolve(host.name() + ".log");
    this.command = command;
    this.recorder = recorder;
    this.shim =
        LabRequirement.COMPILER.missing().isEmpty()
            ? Optional.of(SystemCallShim.of(host))
            : Optional.empty();
    shim.ifPresent(b -> environment.putAll(b.environment()));
    this.process = launch();
  }

  /** Starts a new incarnation after the previous one has exited. */
  public void restart() {
    process = launch();
  }

  private ChildProcess launch() {
    incarnation++;
    ready = false;
    logOffset = log.toFile().length();
    String name = incarnationName();
    recorder.add(new HistoryEvent.Started(name, System.nanoTime()));
    ChildProcess[] self = new ChildProcess[1];
    ChildProcess started =
        host.start(
            Stream.concat(command.apply(name).stream(), options.stream()).toList(),
            environment,
            log,
            line -> onStdoutLine(name, line, self));
    synchronized (self) {
      self[0] = started;
      self.notifyAll();
    }
    return started;
  }

  private void onStdoutLine(String name, String line, ChildProcess[] self) {
    if (line.startsWith("ready ")) {
      ready = true;
      return;
    }
    recorder.receive(name, line);
    synchronized (self) {
      while (self[0] == null) {
        try {
          self.wait();
        } catch (InterruptedException _) {
          Thread.currentThread().interrupt();
          return;
        }
      }
    }
    self[0].say("ok");
  }

  /** Returns the mutable list of additional arguments for later starts. */
  public List<String> options() {
    return options;
  }

  public Host host() {
    return host;
  }

  public ChildProcess process() {
    return process;
  }

  /** Returns the name of the current incarnation. */
  public String incarnationName() {
    return host.name() + "." + incarnation;
  }

  /** Whether the name is that of a process's first incarnation. */
  static boolean isFirst(String incarnationName) {
    return incarnationName.endsWith(".1");
  }

  /** Returns the mutable map of additional environment variables for later starts. */
  public Map<String, String> environment() {
    return environment;
  }

  /** Adds a library to the front of {@code LD_PRELOAD} for later starts. */
  public void preload(Path library, Map<String, String> variables) {
    environment.merge("LD_PRELOAD", library.toString(), (others, own) -> own + ":" + others);
    environment.putAll(variables);
  }

  /** Returns the system call shim, which exists only if {@link LabRequirement#COMPILER} is met. */
  public SystemCallShim shim() {
    return shim.orElseThrow();
  }

  /** Kills the process and returns its exit code. */
  public int crash() throws InterruptedException {
    var _ = process.crash();
    if (!process.awaitEnd(KILL_TIMEOUT)) {
      throw new IllegalStateException(host + " has not ended after SIGKILL");
    }
    recordExit();
    return process.exitCode();
  }

  /** Waits until the process has reported that it is ready. */
  public void awaitReady() throws InterruptedException {
    long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
    while (!ready) {
      if (!process.isAlive() || System.nanoTime() > deadline) {
        String why = process.isAlive() ? " did not become ready" : " ended before it was ready";
        throw new IllegalStateException(host + why + ": " + lastStderrLine());
      }
      Thread.sleep(20);
    }
  }

  /** Waits for the process to exit by itself; empty if it is still running after the timeout. */
  public Optional<ProcessExit> awaitExit(Duration timeout) throws InterruptedException {
    if (!process.awaitEnd(timeout)) {
      return Optional.empty();
    }
    recordExit();
    return Optional.of(new ProcessExit(process.exitCode(), stderr()));
  }

  /** Lines that the process wrote before it exited may still be in the pipe. */
  private void recordExit() {
    String name = incarnationName();
    recorder.killed(name);
    var _ = process.onSilence().thenRun(() -> recorder.outputClosed(name));
  }

  /** Error messages quote this, because the log is deleted with the run's directory. */
  private String lastStderrLine() {
    String last = stderr().strip();
    return last.isEmpty() ? "it said nothing" : last.substring(last.lastIndexOf('\n') + 1);
  }

  /** Returns what the current incarnation has written to stderr. */
  public String stderr() {
    try {
      byte[] all = Files.readAllBytes(log);
      int from = (int) Math.min(logOffset, all.length);
      return new String(all, from, all.length - from, StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + log, e);
    }
  }

  @Override
  public String toString() {
    return host.name();
  }
}
