package dev.incumbent.kit.fence;

import dev.incumbent.kit.fence.FenceUnderTest.Step;
import java.util.Arrays;
import java.util.List;

/** Compares the latency of several kinds of write, interleaved so that all see the same load. */
public final class WriteCost {
  private WriteCost() {}

  /** Runs each write {@code rounds} times, and returns the median of each in microseconds. */
  public static List<Long> medianMicros(int rounds, List<Step> writes) throws Exception {
    long[][] nanos = new long[writes.size()][rounds];
    for (int round = 0; round < rounds; round++) {
      for (int kind = 0; kind < writes.size(); kind++) {
        long start = System.nanoTime();
        writes.get(kind).run();
        nanos[kind][round] = System.nanoTime() - start;
      }
    }
    return Arrays.stream(nanos)
        .map(times -> Arrays.stream(times).sorted().toArray()[rounds / 2] / 1_000)
        .toList();
  }
}
