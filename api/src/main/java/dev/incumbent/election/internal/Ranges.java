package dev.incumbent.election.internal;

import java.time.Duration;
import java.util.Objects;

/** Range checks for settings. The error names the setting and the allowed range. */
public final class Ranges {
  private Ranges() {}

  public static void require(String what, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          what + " " + value + " is out of range: expected " + min + " to " + max);
    }
  }

  public static void require(String what, Duration value, Duration min, Duration max) {
    Objects.requireNonNull(value, what);
    if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
      throw new IllegalArgumentException(
          what
              + " "
              + value.toMillis()
              + " ms is out of range: expected "
              + min.toMillis()
              + " to "
              + max.toMillis()
              + " ms");
    }
  }
}
