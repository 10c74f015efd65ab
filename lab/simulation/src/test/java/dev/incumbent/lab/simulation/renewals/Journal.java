package dev.incumbent.lab.simulation.renewals;

import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.TraceDigest;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * What a run has found. A violation does not stop the run, so that one rule's violation cannot hide
 * another's.
 */
final class Journal {
  final Set<Reached> reached = EnumSet.noneOf(Reached.class);

  /** The first violation of each invariant, or of each numbered rule of shared renewals. */
  final TreeMap<String, String> violations = new TreeMap<>();

  final List<String> lines = new ArrayList<>();

  private final Scheduler scheduler;
  private final boolean keepsLines;

  Journal(Scheduler scheduler, boolean keepsLines) {
    this.scheduler = scheduler;
    this.keepsLines = keepsLines;
  }

  void trace(Object source, Supplier<String> text) {
    if (keepsLines) {
      lines.add(time() + " " + source + ": " + text.get());
    }
  }

  void reach(Reached state, boolean condition) {
    if (condition) {
      reached.add(state);
    }
  }

  void violate(String rule, String observation) {
    if (violations.putIfAbsent(rule, "at " + time() + ", " + observation) == null) {
      trace("VIOLATION of " + rule, () -> observation);
    }
  }

  /** A hash of the lines that were kept. */
  long digest() {
    TraceDigest digest = new TraceDigest();
    lines.forEach(digest::add);
    return digest.value();
  }

  private String time() {
    return String.format(Locale.ROOT, "%.4f s", scheduler.now() / 1e9);
  }
}
