package dev.incumbent.lab.command;

import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimRun;
import dev.incumbent.lab.simulation.SimSoak;
import dev.incumbent.lab.simulation.Tally;
import java.util.List;
import java.util.Optional;

/**
 * The result of a simulation soak.
 *
 * @param violated the run that violated an invariant, shrunk to the faults that it needs
 * @param missing what a long soak should have exercised but did not
 */
record SoakResult(
    long from,
    long seeds,
    long nanos,
    Tally tally,
    Optional<SimRun> violated,
    List<Exercised> missing) {
  static SoakResult of(SimSoak soak, long from, long nanos) {
    return new SoakResult(from, soak.done(), nanos, soak.tally(), soak.violated(), soak.missing());
  }

  boolean clean() {
    return violated.isEmpty() && missing.isEmpty();
  }

  long perSecond() {
    return nanos == 0 ? 0 : seeds * 1_000_000_000 / nanos;
  }
}
