package dev.incumbent.lab.simulation.renewals;

import dev.incumbent.lab.simulation.renewals.Fault.Kind;
import dev.incumbent.lab.simulation.runtime.Scheduler;

/** The faults that affect one process's connections to the store, and when each ends. */
final class Impairments {
  private final Scheduler scheduler;
  private final long[] untilNanos = new long[Kind.values().length];

  /** The longest latency of a message during {@link Kind#SLOW}. */
  long slowNanos;

  Impairments(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  void start(Kind kind, long millis) {
    long endNanos = scheduler.now() + millis * Scheduler.MILLI;
    untilNanos[kind.ordinal()] = Math.max(until(kind), endNanos);
  }

  boolean has(Kind kind) {
    return scheduler.now() < until(kind);
  }

  long until(Kind kind) {
    return untilNanos[kind.ordinal()];
  }
}
