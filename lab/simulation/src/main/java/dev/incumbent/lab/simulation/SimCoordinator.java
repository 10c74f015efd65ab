package dev.incumbent.lab.simulation;

import dev.incumbent.election.ElectionName;
import dev.incumbent.lab.simulation.client.CoordinatorView;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimTransport;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import java.util.List;

/** The coordinator of a world: either a cluster or a compare-and-set store. */
public interface SimCoordinator extends CoordinatorView {
  /** Its machines, in order. */
  List<SimMachine> machines();

  /**
   * Creates a client's transport to this coordinator.
   *
   * @param clientId unique among all incarnations of all processes
   */
  SimTransport newTransport(SimClient client, long clientId);

  void start();

  /** Called after a machine has stopped or resumed, or a link was cut or healed. */
  void connectivityChanged();

  /** The last token of that election, or its floor if that was raised. */
  long lastToken(ElectionName name);
}
