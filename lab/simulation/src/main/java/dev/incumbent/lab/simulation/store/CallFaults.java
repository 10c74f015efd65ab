package dev.incumbent.lab.simulation.store;

import dev.incumbent.lab.simulation.SimEnvironment;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import java.util.EnumMap;
import java.util.TreeMap;

/** The faults that currently affect calls to the store, and when each of them ends. */
final class CallFaults {
  /** The outcome of a call. {@code STALE} applies to reads, and the other faults to writes. */
  enum Outcome {
    /** The call is executed and answered. */
    NORMAL,
    /** The write takes effect, but its reply is lost. */
    REPLY_LOST,
    /** The write gets no reply, and takes effect later or never. */
    LATE,
    /** The write is not executed, and is answered with a version conflict. */
    CONFLICT,
    /** The read returns the version before the last change. */
    STALE
  }

  private final SimEnvironment environment;
  private final TreeMap<Integer, EnumMap<Outcome, Long>> untilNanos = new TreeMap<>();
  private long slowUntilNanos;
  private long maxDelayMillis;
  private long rejectUntilNanos;

  CallFaults(SimEnvironment environment) {
    this.environment = environment;
  }

  /** For that long, half of the process's calls have that outcome. */
  void inject(SimMachine process, Outcome outcome, long millis) {
    untilNanos
        .computeIfAbsent(process.number(), _ -> new EnumMap<>(Outcome.class))
        .put(outcome, nanosAfter(millis));
  }

  void slowDown(long newMaxDelayMillis, long millis) {
    maxDelayMillis = newMaxDelayMillis;
    slowUntilNanos = nanosAfter(millis);
  }

  /** For that long, every call is rejected immediately. */
  void rejectCalls(long millis) {
    rejectUntilNanos = nanosAfter(millis);
  }

  void clear() {
    untilNanos.clear();
    slowUntilNanos = 0;
    rejectUntilNanos = 0;
  }

  private long nanosAfter(long millis) {
    return environment.scheduler.now() + millis * Scheduler.MILLI;
  }

  boolean rejectsCalls() {
    return isBefore(rejectUntilNanos);
  }

  private boolean isBefore(long nanos) {
    return environment.scheduler.now() < nanos;
  }

  Outcome chooseOutcome(SimMachine process, boolean isWrite, SeededRandom random) {
    EnumMap<Outcome, Long> outcomes = untilNanos.get(process.number());
    if (outcomes != null) {
      for (var fault : outcomes.entrySet()) {
        boolean applies = isWrite == (fault.getKey() != Outcome.STALE);
        if (applies && isBefore(fault.getValue()) && random.chance(50)) {
          return fault.getKey();
        }
      }
    }
    return Outcome.NORMAL;
  }

  /** The store's latency before it executes a call, and again before it replies. */
  long delayNanos(SeededRandom random) {
    long maxDelayNanos =
        isBefore(slowUntilNanos) ? maxDelayMillis * Scheduler.MILLI : Scheduler.MILLI;
    return random.between(Scheduler.MILLI / 20, maxDelayNanos);
  }
}
