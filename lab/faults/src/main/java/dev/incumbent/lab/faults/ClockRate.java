package dev.incumbent.lab.faults;

/**
 * How fast a process's clock ran relative to the kernel's, between its first and last readings.
 *
 * @param processMillis how far the process's clock advanced
 * @param kernelMillis how far the kernel's clock advanced, at a resolution of 10 ms
 */
public record ClockRate(long processMillis, long kernelMillis) {
  static final ClockRate NONE = new ClockRate(0, 0);

  /** Returns the ratio of the two clocks; 0 if there were fewer than two readings. */
  public double rate() {
    return kernelMillis == 0 ? 0 : (double) processMillis / kernelMillis;
  }
}
