package dev.incumbent.lab.simulation.locks;

import dev.incumbent.lab.simulation.runtime.Scheduler;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/** What a run has found. It continues after a violation, so that one rule cannot hide another. */
final class Findings {
  final Set<Situation> reached = EnumSet.noneOf(Situation.class);

  /** The first violation of each rule. */
  final TreeMap<String, String> violations = new TreeMap<>();

  final List<String> lines = new ArrayList<>();

  private final Scheduler scheduler;
  private final boolean traces;

  Findings(Scheduler scheduler, boolean traces) {
    this.scheduler = scheduler;
    this.traces = traces;
  }

  void trace(Object source, Supplier<String> text) {
    if (traces) {
      lines.add(scheduler.now() / 1_000 + " us " + source + ": " + text.get());
    }
  }

  void reach(Situation situation, boolean condition) {
    if (condition) {
      reached.add(situation);
    }
  }

  void require(boolean condition, String rule, Supplier<String> observation) {
    if (!condition && violations.putIfAbsent(rule, observation.get()) == null) {
      trace("VIOLATION of " + rule, observation);
    }
  }
}
