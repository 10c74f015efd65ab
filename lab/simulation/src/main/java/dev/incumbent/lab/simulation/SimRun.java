package dev.incumbent.lab.simulation;

import dev.incumbent.lab.simulation.check.ViolationException;
import java.util.List;
import java.util.Optional;

/**
 * The result of running one scenario.
 *
 * @param digest a hash of the whole trace; equal runs have equal digests
 * @param virtualMillis the virtual time that elapsed
 * @param lastLines the end of the trace; empty if no invariant was violated
 */
public record SimRun(
    SimScenario scenario,
    long digest,
    long virtualMillis,
    Tally tally,
    Optional<ViolationException> violation,
    List<String> lastLines) {
  public SimRun {
    lastLines = List.copyOf(lastLines);
  }
}
