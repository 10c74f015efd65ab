package dev.incumbent.cluster.wire;

import java.lang.System.Logger.Level;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Logs rejected connections. Each distinct line is logged once in {@value #AGAIN_MINUTES} minutes,
 * because a rejected peer retries immediately.
 *
 * <p>The lines contain remote input, so characters that could end or hide a line are replaced with
 * {@code ?}.
 *
 * <p>Threads: thread-safe.
 */
public final class RefusalLog {
  private static final int AGAIN_MINUTES = 10;
  private static final int MAX_LINES = 256;
  private static final int LONGEST = 500;

  private final System.Logger log;
  private final Map<String, Long> logged = new LinkedHashMap<>();

  public RefusalLog(System.Logger log) {
    this.log = log;
  }

  public void warn(String line) {
    String plain = plain(line);
    if (shouldLog(plain, System.nanoTime())) {
      log.log(Level.WARNING, plain);
    }
  }

  static String plain(String line) {
    String bounded = line.length() > LONGEST ? line.substring(0, LONGEST) + "…" : line;
    return bounded.replaceAll("[\\p{Cntrl}\\p{Cf}\\u2028\\u2029]", "?");
  }

  synchronized boolean shouldLog(String line, long nanos) {
    Iterator<Long> times = logged.values().iterator();
    while (times.hasNext()
        && (nanos - times.next() >= TimeUnit.MINUTES.toNanos(AGAIN_MINUTES)
            || logged.size() >= MAX_LINES)) {
      times.remove();
    }
    return logged.putIfAbsent(line, nanos) == null;
  }
}
