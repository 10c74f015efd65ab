package dev.incumbent.monitor.health;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;

/** The result of a read, and its time by both clocks. */
public record TimedRead<T>(List<T> values, Instant at, long atNanos) {
  public static <T> TimedRead<T> of(Supplier<List<T>> read) {
    Instant at = Instant.now();
    long atNanos = System.nanoTime();
    return new TimedRead<>(read.get(), at, atNanos);
  }

  public long ageMillis() {
    return Duration.ofNanos(System.nanoTime() - atNanos).toMillis();
  }
}
