package dev.incumbent.cli;

import dev.incumbent.spi.Secrets;
import dev.incumbent.spi.internal.Causes;
import java.text.MessageFormat;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.logging.Formatter;
import java.util.logging.LogRecord;
import java.util.stream.Collectors;

/**
 * Formats a log record as one line, independent of the locale: the time in UTC, the level, the
 * logger, the message and the chain of causes.
 *
 * <pre>{@code
 * 2026-03-01T09:30:00.125Z WARNING dev.incumbent.node: cannot do this <- IOException: disk error
 * }</pre>
 *
 * <p>Thread-safe.
 */
public final class LogLine extends Formatter {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  /** Enough stack frames to locate a bug. */
  private static final int FRAMES = 8;

  private static final int MOST_CAUSES = 8;

  private static volatile UnaryOperator<String> redactor = Secrets::mask;

  /** Sets the function that removes secrets from every log line, including those of drivers. */
  static void redactWith(UnaryOperator<String> value) {
    redactor = value;
  }

  @Override
  public String format(LogRecord event) {
    StringBuilder line = new StringBuilder(TIME.format(event.getInstant()));
    line.append(' ').append(event.getLevel().getName());
    line.append(' ').append(event.getLoggerName()).append(": ").append(message(event));
    List<Throwable> causes =
        event.getThrown() == null ? List.of() : Causes.chain(event.getThrown());
    for (Throwable cause : causes.subList(0, Math.min(causes.size(), MOST_CAUSES))) {
      line.append(" <- ").append(cause);
      if (cause.getCause() == null && isFault(cause)) {
        line.append(frames(cause));
      }
    }
    return redactor.apply(line.toString()).strip().replaceAll("\\s*\\R\\s*", " | ")
        + System.lineSeparator();
  }

  /** Formats the message without localizing its numbers. */
  private static String message(LogRecord event) {
    String message = String.valueOf(event.getMessage());
    Object[] parameters = event.getParameters();
    if (parameters == null || parameters.length == 0) {
      return message;
    }
    try {
      Object[] texts = Arrays.stream(parameters).map(String::valueOf).toArray();
      return new MessageFormat(message, Locale.ROOT).format(texts);
    } catch (IllegalArgumentException _) {
      return message + " " + Arrays.toString(parameters);
    }
  }

  /** Whether the exception suggests a bug rather than a failure of the environment. */
  private static boolean isFault(Throwable cause) {
    return cause instanceof RuntimeException || cause instanceof Error;
  }

  private static String frames(Throwable cause) {
    return Arrays.stream(cause.getStackTrace())
        .limit(FRAMES)
        .map(frame ->
            frame.getClassName() + "." + frame.getMethodName() + ":" + frame.getLineNumber())
        .collect(Collectors.joining(", ", " at ", ""));
  }
}
