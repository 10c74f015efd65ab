package dev.incumbent.lab.simulation;

import dev.incumbent.core.machine.ApplyResult;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.lab.simulation.runtime.SeededRandom;

/** The hooks of a {@link SimEnvironment}. */
public interface EnvironmentListener {
  /** The random stream of the component with that label. */
  default SeededRandom random(long seed, String label) {
    return SeededRandom.of(seed, label);
  }

  /** A log entry was committed and applied. */
  default void onCommit(ApplyResult applied) {}

  /** The fenced storage accepted or rejected a claim. */
  default void onClaim(FencingToken token, boolean rejected) {}

  /** The fenced storage accepted or rejected a write, or rejected the token check before one. */
  default void onWrite(FencingToken token, boolean rejected) {}
}
