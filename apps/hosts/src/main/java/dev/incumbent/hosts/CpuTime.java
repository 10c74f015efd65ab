package dev.incumbent.hosts;

import java.util.Map;

/** How long threads have run, and how long they have waited for a CPU. */
public record CpuTime(long ranNanos, long waitedNanos) {
  private static final CpuTime NONE = new CpuTime(0, 0);

  /** Sums the time that the threads still alive have accumulated since an earlier sample. */
  public static CpuTime since(Map<String, CpuTime> before, Map<String, CpuTime> now) {
    long ran = 0;
    long waited = 0;
    for (Map.Entry<String, CpuTime> thread : now.entrySet()) {
      CpuTime earlier = before.getOrDefault(thread.getKey(), NONE);
      ran += thread.getValue().ranNanos() - earlier.ranNanos();
      waited += thread.getValue().waitedNanos() - earlier.waitedNanos();
    }
    return new CpuTime(ran, waited);
  }
}
