package dev.incumbent.lab.simulation;

import dev.incumbent.lab.simulation.check.ViolationException;
import java.util.List;
import java.util.Optional;

/**
 * The result of running one scenario.
 *
 * @param features what the churn simulation enabled; empty for the steady one
 * @param digest a hash of the whole trace; equal runs have equal digests
 * @param virtualMillis the virtual time that elapsed
 * @param lastLines the end of the trace; all of it if that was asked for, and otherwise empty if no
 *     invariant was violated
 */
public record SimRun(
    SimKind kind,
    SimScenario scenario,
    List<String> features,
    long digest,
    long virtualMillis,
    Tally tally,
    Optional<ViolationException> violation,
    List<String> lastLines) {
  public SimRun {
    features = List.copyOf(features);
    lastLines = List.copyOf(lastLines);
  }
}
