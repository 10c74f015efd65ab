package dev.incumbent.lab.simulation.runtime;

import java.nio.charset.StandardCharsets;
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
  private static final long FNV_PRIME = 0x100000001b3L;

  private record Line(long atNanos, Object source, Supplier<String> text) {}

  private final Scheduler scheduler;
  private final boolean full;
  private final ArrayDeque<Line> lines = new ArrayDeque<>();
  private long digest = 0xcbf29ce484222325L;

  /**
   * @param full whether to keep every line and hash its text, rather than only its time and kind
   */
  public Trace(Scheduler scheduler, boolean full) {
    this.scheduler = scheduler;
    this.full = full;
  }

  /** Records one line. {@code text} must return the same whenever it is evaluated. */
  public void record(Object source, int kind, Supplier<String> text) {
    hash(scheduler.now());
    hash(kind);
    if (full) {
      for (byte octet : (source + " " + text.get()).getBytes(StandardCharsets.UTF_8)) {
        hash(octet);
      }
    }
    lines.add(new Line(scheduler.now(), source, text));
    if (!full && lines.size() > KEPT_LINES) {
      lines.remove();
    }
  }

  private void hash(long bits) {
    digest = (digest ^ bits) * FNV_PRIME;
  }

  public long digest() {
    return digest;
  }

  public List<String> lastLines() {
    return lines.stream()
        .map(
            line ->
                String.format(
                    Locale.ROOT,
                    "%10.3f ms %s %s",
                    line.atNanos / 1e6,
                    line.source,
                    line.text.get()))
        .toList();
  }
}
