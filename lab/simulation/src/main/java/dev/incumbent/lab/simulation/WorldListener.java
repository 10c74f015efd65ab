package dev.incumbent.lab.simulation;

import dev.incumbent.core.machine.ApplyResult;
import dev.incumbent.core.node.HostAction;
import dev.incumbent.core.node.HostEvent;
import dev.incumbent.core.session.ClientAction;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimLeadership;
import dev.incumbent.lab.simulation.cluster.SimNode;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import java.util.List;

/**
 * The hooks by which a scripted run observes a world, and replaces its randomness. A soak uses
 * {@link #NONE}.
 */
public interface WorldListener {
  /** Observes nothing, and takes all randomness from the seed. */
  WorldListener NONE = new WorldListener() {};

  /** The random stream of the component with that label. */
  default SeededRandom random(long seed, String label) {
    return SeededRandom.of(seed, label);
  }

  /** A client handled an event, and returned these actions. */
  default void onEvent(SimClient client, ClientEvent event, List<ClientAction> actions) {}

  /** A node handled an event, and returned these actions. */
  default void onEvent(SimNode node, HostEvent event, List<HostAction> actions) {}

  /** A log entry was committed and applied. */
  default void onCommit(ApplyResult applied) {}

  /** The fenced storage accepted or rejected a claim. */
  default void onClaim(FencingToken token, boolean rejected) {}

  /** The fenced storage accepted or rejected a write, or rejected the token check before one. */
  default void onWrite(FencingToken token, boolean rejected) {}

  /** A leader's work found its leadership valid, and is about to write. */
  default void onValidityCheck(SimClient client, SimLeadership leadership) {}

  /** A process sends a write. Returns the task to run when it arrives at the storage. */
  default Runnable interceptWrite(SimClient client, Runnable arrival) {
    return arrival;
  }
}
