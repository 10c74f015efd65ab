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
import dev.incumbent.lab.simulation.runtime.Draw;
import java.util.List;

/**
 * Where a script directs a world that otherwise its seed would draw, and is told what its parts do.
 * A soak has no script.
 */
public interface Director {
  /** Leaves everything to the seed, and watches nothing. */
  Director NONE = new Director() {};

  /** The random numbers of one part of the world. */
  default Draw draw(long seed, String label) {
    return Draw.of(seed, label);
  }

  /** A client had one turn. */
  default void turned(SimClient client, ClientEvent event, List<ClientAction> actions) {}

  /** A node had one turn. */
  default void turned(SimNode node, HostEvent event, List<HostAction> actions) {}

  /** An entry was committed, and applying it did this. */
  default void committed(ApplyResult applied) {}

  /** The storage has answered a claim. */
  default void claimed(FencingToken token, boolean refused) {}

  /** The storage has answered a write, or the check of one. */
  default void wrote(FencingToken token, boolean refused) {}

  /** The work of a leadership has found it valid, and will write next. */
  default void looked(SimClient client, SimLeadership leadership) {}

  /** A write leaves its process. Returns what happens when it arrives at the storage. */
  default Runnable sending(SimClient client, Runnable arrival) {
    return arrival;
  }
}
