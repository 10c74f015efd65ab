package dev.incumbent.lab.simulation.runtime;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/**
 * The event log of a run. It keeps the last lines for the report of a violation, and hashes all
 * lines into a digest by which two runs are compared. A line's text is built lazily, because a
 * clean soak never needs it.
 */
public final class Trace {
  private static final int KEPT_LINES = 60;

  private record Line(long atNanos, Object source, Supplier<String> text) {}

  private final Scheduler scheduler;
  private final boolean full;
  private final ArrayDeque<Line> lines = new ArrayDeque<>();
  private final TraceDigest digest = new TraceDigest();

  /**
   * @param full whether to keep every line and hash its text, rather than only its time
   */
  public Trace(Scheduler scheduler, boolean full) {
    this.scheduler = scheduler;
    this.full = full;
  }

  /** Records one line. {@code text} must return the same whenever it is evaluated. */
  public void record(Object source, Supplier<String> text) {
    digest.add(scheduler.now());
    if (full) {
      digest.add(source + " " + text.get());
    }
    lines.add(new Line(scheduler.now(), source, text));
    if (!full && lines.size() > KEPT_LINES) {
      lines.remove();
    }
  }

  public long digest() {
    return digest.value();
  }

  public List<String> lastLines() {
    return lines.stream()
        .map(line ->
            String.format(
                Locale.ROOT, "%10.3f ms %s %s", line.atNanos / 1e6, line.source, line.text.get()))
        .toList();
  }
}
