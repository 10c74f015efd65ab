package dev.incumbent.jobs.internal.schedule;

import dev.incumbent.fencing.Fence;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** What a {@code JobDefinition} has set besides its name and schedule. It describes the values. */
public record JobOptions(
    boolean takesStoredZone,
    int catchUp,
    Optional<Duration> skipAfter,
    RepeatRule repeats,
    Optional<Duration> timeout,
    boolean fastFailover,
    List<Fence> fences) {
  public static <T extends Comparable<T>> void requireRange(String option, T value, T min, T max) {
    Objects.requireNonNull(value, option);
    if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
      throw new IllegalArgumentException(
          "%s is %s, which is out of range. Use %s to %s.".formatted(option, value, min, max));
    }
  }
}
