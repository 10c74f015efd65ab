package dev.incumbent.jobs.internal;

import static dev.incumbent.jobs.internal.JobLog.LOG;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * A log whose warnings and errors survive the JVM's shutdown, during which attempts finish or are
 * interrupted. {@code java.util.logging} removes its handlers in a shutdown hook of its own, Spring
 * Boot's bridge included. That bridge and the console handler still work afterwards.
 */
public final class ShutdownSafeLog {
  /** Empty if the application has given {@link System.Logger} another backend. */
  private final List<Handler> handlers =
      "java.logging".equals(LOG.getClass().getModule().getName())
          ? List.of(Logger.getLogger("").getHandlers())
          : List.of();

  public void log(Level level, String message, @Nullable Throwable error) {
    LOG.log(level, message, error);
    if (level.getSeverity() >= Level.WARNING.getSeverity()
        && !handlers.isEmpty()
        && Logger.getLogger("").getHandlers().length == 0) {
      LogRecord record =
          new LogRecord(java.util.logging.Level.parse("" + level.getSeverity()), message);
      record.setLoggerName(LOG.getName());
      record.setThrown(error);
      handlers.forEach(it -> it.publish(record));
    }
  }
}
