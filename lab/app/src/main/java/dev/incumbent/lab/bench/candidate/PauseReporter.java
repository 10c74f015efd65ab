package dev.incumbent.lab.bench.candidate;

import dev.incumbent.history.HistoryEvent;
import dev.incumbent.lab.CandidateProcess;
import java.util.List;

/**
 * Prints {@code silent FROM TO}, in the machine's monotonic time, after each pause of this process.
 * A process that is stopped or starved of CPU cannot renew its lease.
 */
public final class PauseReporter {
  public static final String EVENT = "silent";

  private static final long PERIOD_MILLIS = 50;

  /** A wake-up that is 100 ms late counts as a pause. */
  private static final long PAUSE_NANOS = 150_000_000L;

  private PauseReporter() {}

  /** Starts detecting pauses on a daemon thread. */
  static void start() {
    Thread thread = new Thread(PauseReporter::detectPauses, "bench-pause-detector");
    thread.setDaemon(true);
    thread.start();
  }

  private static void detectPauses() {
    try {
      long previous = System.nanoTime();
      while (true) {
        Thread.sleep(PERIOD_MILLIS);
        long now = System.nanoTime();
        if (now - previous >= PAUSE_NANOS) {
          System.out.println(EVENT + " " + previous + " " + now);
        }
        previous = now;
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Whether a line reports a pause that includes this whole interval. */
  public static boolean covers(CandidateProcess.Line line, long fromNanos, long toNanos) {
    if (!line.event().equals(EVENT)) {
      return false;
    }
    HistoryEvent.Silent silent = parse("", line.arguments());
    return silent.fromNanos() <= fromNanos && silent.toNanos() >= toNanos;
  }

  /** Parses the fields after {@code silent}. */
  public static HistoryEvent.Silent parse(String process, List<String> fields) {
    return new HistoryEvent.Silent(
        process, Long.parseLong(fields.get(0)), Long.parseLong(fields.get(1)));
  }
}
