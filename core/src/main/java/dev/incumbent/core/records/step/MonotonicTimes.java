package dev.incumbent.core.records.step;

import java.util.OptionalLong;

/** Compares monotonic clock readings by subtraction. */
public final class MonotonicTimes {
  private MonotonicTimes() {}

  public static OptionalLong earlier(OptionalLong one, OptionalLong other) {
    if (one.isEmpty() || other.isEmpty()) {
      return one.isEmpty() ? other : one;
    }
    return one.getAsLong() - other.getAsLong() < 0 ? one : other;
  }
}
