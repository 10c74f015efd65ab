package dev.incumbent.lab.bench.locks;

import com.google.gson.JsonObject;
import java.util.OptionalLong;

/**
 * How one system copes with calls that keep arriving, through a stall and above its capacity.
 *
 * <p>The recovery case runs once, on a wide group, with 10 ms added to each round trip. Calls for
 * fresh keys arrive at a fixed rate on up to 4,000 threads, and each waits 2 s. First the client's
 * sockets withhold all replies for 20 s, at 30 calls a second. Of the 240 calls in the next 8 s,
 * the report shows the first success and the failures. Then calls arrive for 12 s at three times
 * the best rate of 32 or 128 threads. Those that complete in the last 8 s count, however late.
 *
 * @param recoveryMillis from the stall's end to the first success of a later call, if there was one
 * @param failures among the calls that arrived after the stall
 * @param bestRate of threads that wait for their answers, before or after the overload
 * @param overloadedRate completed calls per second, at three times the best rate until then
 */
record LockRecovery(
    String system,
    OptionalLong recoveryMillis,
    long failures,
    double bestRate,
    double overloadedRate) {
  /** The sum of the phases of {@link #measure}. */
  static final long ESTIMATE_MILLIS = 100_000;

  private static final long LATENCY_NANOS = 10_000_000;
  private static final String ROW = "%-20s %14s %14s %11s %14s %6s";

  static final String HEADING =
      "recovery: calls for fresh keys keep arriving, and each waits 2 s. The database is 10 ms away.\n"
          + "First it stalls for 20 s at 30 calls per second. Then calls arrive at three times the best rate.\n\n"
          + ROW.formatted(
              "", "first success", "later failures", "best per s", "overload per s", "share");

  static LockRecovery measure(LockClientProcess system) throws InterruptedException {
    // Without latency, there are enough calls for the optimizing compiler.
    var _ = system.ask("saturate 32 25000 0");
    double before = bestRate(system);
    if (before == 0) {
      throw new IllegalStateException(system.name() + " completed no call before the stall");
    }
    long[] stall = system.ask("stall");
    double overloaded = rate(system.ask("overload " + (long) Math.ceil(3 * before)));
    return new LockRecovery(
        system.name(),
        stall[1] == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(stall[1] / 1_000_000),
        stall[0],
        Math.max(before, bestRate(system)),
        overloaded);
  }

  private static double bestRate(LockClientProcess system) throws InterruptedException {
    double best = 0;
    for (int threads : new int[] {32, 128}) {
      best = Math.max(best, rate(system.ask("saturate " + threads + " 4000 " + LATENCY_NANOS)));
    }
    return best;
  }

  private static double rate(long[] did) {
    return did[0] * 1e9 / did[1];
  }

  String row() {
    return ROW.formatted(
        system,
        recoveryMillis.isPresent() ? recoveryMillis.getAsLong() + " ms" : "none",
        failures,
        Math.round(bestRate),
        Math.round(overloadedRate),
        Math.round(100 * overloadedRate / bestRate) + "%");
  }

  JsonObject json() {
    JsonObject row = new JsonObject();
    row.addProperty("system", system);
    recoveryMillis.ifPresent(it -> row.addProperty("recoveryMillis", it));
    row.addProperty("failures", failures);
    row.addProperty("bestRate", bestRate);
    row.addProperty("overloadedRate", overloadedRate);
    return row;
  }
}
