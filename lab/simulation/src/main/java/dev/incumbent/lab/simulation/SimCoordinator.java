package dev.incumbent.lab.simulation;

import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimTransport;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import java.util.List;
import java.util.Optional;

/** The coordinator of a world: either a cluster or a compare-and-set store. */
public interface SimCoordinator {
  /** Its machines, in order. */
  List<SimMachine> machines();

  /** The addresses that clients connect to. */
  List<String> addresses();

  /**
   * Creates a client's transport to this coordinator.
   *
   * @param clientId unique among all incarnations of all processes
   */
  SimTransport newTransport(SimClient client, long clientId);

  void start();

  /** Called after a machine has stopped or resumed, or a link was cut or healed. */
  void connectivityChanged();

  /** The true state of an election, whether or not any process knows it. */
  Optional<ElectionView> election(ElectionName name);

  /** The last token of that election, or its floor if that was raised. */
  long lastToken(ElectionName name);
}
