package dev.incumbent.cli;

import dev.incumbent.spi.Secrets;
import java.text.MessageFormat;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.logging.Formatter;
import java.util.logging.LogRecord;
import java.util.stream.Collectors;

/**
 * An event in one line, the same in every locale: the time in UTC, the level, who says it, what
 * happened and, from the outside in, why.
 *
 * <pre>{@code
 * 2026-03-01T09:30:00.125Z WARNING dev.incumbent.node: cannot do this <- IOException: disk error
 * }</pre>
 *
 * <p>Threads: safe for use by any thread.
 */
public final class LogLine extends Formatter {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  /** Enough to find the place of a fault. */
  private static final int FRAMES = 8;

  private static final int MOST_CAUSES = 8;

  private static volatile UnaryOperator<String> redactor = Secrets::mask;

  /** Sets what removes secrets from every line of this process, drivers' lines included. */
  static void redactWith(UnaryOperator<String> value) {
    redactor = value;
  }

  @Override
  public String format(LogRecord event) {
    StringBuilder line = new StringBuilder(TIME.format(event.getInstant()));
    line.append(' ').append(event.getLevel().getName());
    line.append(' ').append(event.getLoggerName()).append(": ").append(message(event));
    Throwable cause = event.getThrown();
    for (int i = 0; cause != null && i < MOST_CAUSES; i++) {
      line.append(" <- ").append(cause);
      if (cause.getCause() == null && isFault(cause)) {
        line.append(frames(cause));
      }
      cause = cause.getCause();
    }
    return redactor.apply(line.toString()).strip().replaceAll("\\s*\\R\\s*", " | ")
        + System.lineSeparator();
  }

  /** Numbers as they are, without the separators and digits of a locale. */
  private static String message(LogRecord event) {
    String message = String.valueOf(event.getMessage());
    Object[] parameters = event.getParameters();
    if (parameters == null || parameters.length == 0) {
      return message;
    }
    try {
      Object[] texts = Arrays.stream(parameters).map(String::valueOf).toArray();
      return new MessageFormat(message, Locale.ROOT).format(texts);
    } catch (IllegalArgumentException e) {
      return message + " " + Arrays.toString(parameters);
    }
  }

  /** Whether it tells of a mistake in a program, rather than of what happened to it. */
  private static boolean isFault(Throwable cause) {
    return cause instanceof RuntimeException || cause instanceof Error;
  }

  private static String frames(Throwable cause) {
    return Arrays.stream(cause.getStackTrace())
        .limit(FRAMES)
        .map(
            frame ->
                frame.getClassName() + "." + frame.getMethodName() + ":" + frame.getLineNumber())
        .collect(Collectors.joining(", ", " at ", ""));
  }
}
