package dev.incumbent.lab.simulation.renewals;

import dev.incumbent.lab.simulation.renewals.Fault.Kind;
import dev.incumbent.lab.simulation.renewals.port.Replica;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import java.util.function.Supplier;

/** The network between one running process and the store, for its calls and its notifications. */
final class Link {
  final String name;
  final Scheduler scheduler;
  final VersionedStore store;
  final Journal journal;
  final Impairments impairments;
  final SeededRandom random;
  private final SimMachine machine;
  private final Supplier<Replica> replica;
  private boolean closed;

  Link(String name, Environment environment, Seat seat, Supplier<Replica> replica) {
    this.name = name;
    this.replica = replica;
    scheduler = environment.scheduler;
    store = environment.store;
    journal = environment.journal;
    machine = seat.machine();
    impairments = seat.impairments();
    random = environment.random("link of " + name);
  }

  Replica replica() {
    return replica.get();
  }

  /** The process has crashed. Its calls may still arrive, but it gets no reply. */
  void close() {
    closed = true;
  }

  /** Runs a task in the process, and never in a later one on the same machine. */
  void deliver(long atNanos, Runnable task) {
    if (!closed) {
      machine.at(atNanos, task);
    }
  }

  /** When a message that is sent now arrives. A partition holds it back. */
  long arrivalNanos() {
    long maxNanos = impairments.has(Kind.SLOW) ? impairments.slowNanos : 3 * Scheduler.MILLI;
    return Math.max(scheduler.now(), impairments.until(Kind.PARTITION))
        + random.between(Scheduler.MILLI / 10, maxNanos);
  }

  boolean hides(String record) {
    return record.startsWith(Version.HEARTBEATS)
        && (impairments.has(Kind.HEARTBEATS_HIDDEN) || impairments.has(Kind.HEARTBEATS_DENIED));
  }

  void trace(Supplier<String> text) {
    journal.trace(name, text);
  }
}
