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
 * A process with a place of its own in the lab, which is started again after each crash; each start
 * is an incarnation with a name of its own.
 *
 * <p>Threads: for use by one.
 */
public final class LabProcess {
  /** What a busy machine may take to start a process. */
  static final Duration STARTING = Duration.ofMinutes(3);

  private static final Duration DYING = Duration.ofSeconds(10);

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
  private long saidBefore;

  /**
   * Starts it for the first time.
   *
   * @param command by the incarnation's name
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

  /** Starts it again, after it has ended. */
  public void restart() {
    process = launch();
  }

  private ChildProcess launch() {
    incarnation++;
    ready = false;
    saidBefore = log.toFile().length();
    String name = incarnationName();
    recorder.add(new HistoryEvent.Started(name, System.nanoTime()));
    ChildProcess[] self = new ChildProcess[1];
    ChildProcess started =
        host.start(
            Stream.concat(command.apply(name).stream(), options.stream()).toList(),
            environment,
            log,
            line -> said(name, line, self));
    synchronized (self) {
      self[0] = started;
      self.notifyAll();
    }
    return started;
  }

  private void said(String name, String line, ChildProcess[] self) {
    if (line.startsWith("ready ")) {
      ready = true;
      return;
    }
    recorder.heard(name, line);
    synchronized (self) {
      while (self[0] == null) {
        try {
          self.wait();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          return;
        }
      }
    }
    self[0].say("ok");
  }

  /** Further arguments for its next starts. */
  public List<String> options() {
    return options;
  }

  public Host host() {
    return host;
  }

  public ChildProcess process() {
    return process;
  }

  /** The name of what runs now. */
  public String incarnationName() {
    return host.name() + "." + incarnation;
  }

  /** Whether that name is a first start's. */
  static boolean isFirst(String incarnationName) {
    return incarnationName.endsWith(".1");
  }

  /** What it is started with from now on, beside this process's own. */
  public Map<String, String> environment() {
    return environment;
  }

  /** Loads a library into it before all others, from its next start on. */
  public void preload(Path library, Map<String, String> with) {
    environment.merge("LD_PRELOAD", library.toString(), (others, own) -> own + ":" + others);
    environment.putAll(with);
  }

  /** What it sees of its machine; there is one where {@link LabRequirement#COMPILER} is met. */
  public SystemCallShim bend() {
    return shim.orElseThrow();
  }

  /** Ends it at once; the exit code. */
  public int crash() throws InterruptedException {
    var unused = process.crash();
    if (!process.awaitEnd(DYING)) {
      throw new IllegalStateException(host + " has not ended after SIGKILL");
    }
    ended();
    return process.exitCode();
  }

  /** Waits until a node has said that it is ready. */
  public void awaitReady() throws InterruptedException {
    long deadline = System.nanoTime() + STARTING.toNanos();
    while (!ready) {
      if (!process.isAlive() || System.nanoTime() > deadline) {
        String why = process.isAlive() ? " did not become ready" : " ended before it was ready";
        throw new IllegalStateException(host + why + ": " + lastWords());
      }
      Thread.sleep(20);
    }
  }

  /** Waits until it has ended by itself, at most so long; empty if it goes on. */
  public Optional<ProcessExit> findEnding(Duration atMost) throws InterruptedException {
    if (!process.awaitEnd(atMost)) {
      return Optional.empty();
    }
    ended();
    return Optional.of(new ProcessExit(process.exitCode(), said()));
  }

  /** What it told before its end may still be on its way. */
  private void ended() {
    String name = incarnationName();
    recorder.killed(name);
    var unused = process.onSilence().thenRun(() -> recorder.silent(name));
  }

  /** The last line that it has said on its stderr; the log itself goes with the run. */
  private String lastWords() {
    String last = said().strip();
    return last.isEmpty() ? "it said nothing" : last.substring(last.lastIndexOf('\n') + 1);
  }

  /** What it has said on its stderr since it was started. */
  public String said() {
    try {
      byte[] all = Files.readAllBytes(log);
      int from = (int) Math.min(saidBefore, all.length);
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
