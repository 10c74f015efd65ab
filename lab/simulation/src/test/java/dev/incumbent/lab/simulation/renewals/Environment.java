package dev.incumbent.lab.simulation.renewals;

import dev.incumbent.lab.simulation.renewals.port.Belief;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/** What the processes of one run share. */
final class Environment {
  final Plan plan;
  final Scheduler scheduler = new Scheduler();
  final VersionedStore store = new VersionedStore(scheduler::now);
  final Journal journal;
  final TreeSet<Long> heldLocks = new TreeSet<>();

  /** The last claim of each election's fence. A leadership claims it when it is granted. */
  final TreeMap<String, Belief> claims = new TreeMap<>();

  Environment(Plan plan, boolean traces) {
    this.plan = plan;
    journal = new Journal(scheduler, traces);
  }

  SeededRandom random(String label) {
    return SeededRandom.of(plan.seed(), label);
  }
}
