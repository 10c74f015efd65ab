package dev.incumbent.soak;

import java.time.Duration;
import java.util.Map;

/** The value of every measure, after this much time and this many cycles of a phase. */
record Point(Duration elapsed, long cycles, Map<Measure, Long> values) {
  /** A class without instances is absent from a histogram. */
  long get(Measure measure) {
    return values.getOrDefault(measure, 0L);
  }
}
