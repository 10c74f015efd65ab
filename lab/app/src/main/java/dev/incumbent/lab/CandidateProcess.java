package dev.incumbent.lab;

import dev.incumbent.hosts.ChildProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The parent's view of a candidate process: its handle, and the lines that it has printed.
 *
 * <p>Thread-safe.
 */
public final class CandidateProcess {
  /**
   * A printed line, such as {@code elected TOKEN NANOS}, {@code stop TOKEN NANOS CAUSE}, {@code
   * returned …}, {@code held TOKEN}, {@code late STORAGE WHAT} or {@code acknowledged NANOS}.
   */
  public record Line(String event, List<String> arguments) {
    public long token() {
      return Long.parseLong(arguments.getFirst());
    }

    public long nanos() {
      return Long.parseLong(arguments.get(arguments.size() > 1 ? 1 : 0));
    }

    public String text() {
      return arguments.stream().skip(1).collect(Collectors.joining(" "));
    }
  }

  private final String process;
  private final List<Line> lines = new ArrayList<>();
  private Optional<ChildProcess> child = Optional.empty();
  private boolean outputClosed;

  public CandidateProcess(String process) {
    this.process = process;
  }

  /** The name of this incarnation. */
  public String process() {
    return process;
  }

  public void started(ChildProcess value) {
    synchronized (lines) {
      child = Optional.of(value);
    }
    var _ = value.onSilence().thenRun(this::onOutputClosed);
  }

  public ChildProcess child() {
    synchronized (lines) {
      return child.orElseThrow(() -> new IllegalStateException(process + " was not started"));
    }
  }

  public void addLine(String line) {
    List<String> fields = List.of(line.split(" "));
    synchronized (lines) {
      lines.add(new Line(fields.getFirst(), fields.subList(1, fields.size())));
      lines.notifyAll();
    }
  }

  private void onOutputClosed() {
    synchronized (lines) {
      outputClosed = true;
      lines.notifyAll();
    }
  }

  /**
   * Waits for the first matching line. Empty if the timeout passes or the process's output closes
   * first.
   */
  public Optional<Line> await(Predicate<Line> filter, Duration timeout)
      throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    synchronized (lines) {
      while (true) {
        Optional<Line> found = lines.stream().filter(filter).findFirst();
        long remainingNanos = deadline - System.nanoTime();
        if (found.isPresent() || remainingNanos <= 0 || outputClosed) {
          return found;
        }
        lines.wait(remainingNanos / 1_000_000 + 1);
      }
    }
  }

  /** Every line so far, in order. */
  public List<Line> lines() {
    synchronized (lines) {
      return List.copyOf(lines);
    }
  }

  /** The most recent matching line, if there is one. */
  public Optional<Line> find(Predicate<Line> filter) {
    synchronized (lines) {
      return lines.stream().filter(filter).reduce((_, second) -> second);
    }
  }

  public static Predicate<Line> event(String event) {
    return line -> line.event().equals(event);
  }

  public static Predicate<Line> event(String event, long token) {
    return line -> line.event().equals(event) && line.token() == token;
  }
}
