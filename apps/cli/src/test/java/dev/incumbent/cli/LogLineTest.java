package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.Locale;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

final class LogLineTest {
  private static final Instant TIME = Instant.parse("2026-03-01T09:30:00.125Z");

  private static String line(LogRecord event) {
    event.setLoggerName("dev.incumbent.node");
    event.setInstant(TIME);
    return new LogLine().format(event);
  }

  /** One whose digits, separators and calendar are others. */
  @Test
  @ResourceLock(Resources.LOCALE)
  void readsTheSameInEveryLocale() {
    Locale before = Locale.getDefault();
    Locale.setDefault(Locale.forLanguageTag("ar-EG-u-nu-arab-ca-islamic"));
    try {
      LogRecord event = new LogRecord(Level.WARNING, "{0} of {1} are left");
      event.setParameters(new Object[] {12345, 1.5});
      assertThat(line(event))
          .isEqualTo(
              "2026-03-01T09:30:00.125Z WARNING dev.incumbent.node: 12345 of 1.5 are left"
                  + System.lineSeparator());
    } finally {
      Locale.setDefault(before);
    }
  }

  @Test
  void printsCausesOnTheSameLine() {
    LogRecord event = new LogRecord(Level.INFO, "it\nfailed {0}");
    event.setThrown(new IOException("outer", new IOException("two\n  lines")));
    assertThat(line(event).strip())
        .endsWith(
            ": it | failed {0} <- java.io.IOException: outer <- java.io.IOException: two | lines");
  }

  @Test
  void printsWhereAnExceptionWasThrown() {
    LogRecord event = new LogRecord(Level.SEVERE, "failed");
    event.setThrown(new IllegalStateException("why"));
    assertThat(line(event).strip())
        .contains("IllegalStateException: why at " + LogLineTest.class.getName() + ".printsWhere")
        .doesNotContain("\n");
  }
}
