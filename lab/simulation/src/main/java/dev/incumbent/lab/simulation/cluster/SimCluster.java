package dev.incumbent.lab.simulation.cluster;

import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.lab.simulation.SimCoordinator;
import dev.incumbent.lab.simulation.SimEnvironment;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimProcess;
import dev.incumbent.lab.simulation.client.SimTransport;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import java.util.List;
import java.util.Optional;

/** The built-in cluster as a coordinator: production nodes on a model of Raft. */
public final class SimCluster implements SimCoordinator {
  private final SimEnvironment environment;
  private final List<SimProcess> processes;
  private final RaftGroup group;

  public SimCluster(
      SimEnvironment environment, List<SimProcess> processes, SimNode.Listener listener) {
    this.environment = environment;
    this.processes = processes;
    group = new RaftGroup(environment, processes, listener);
  }

  RaftGroup group() {
    return group;
  }

  @Override
  public List<SimMachine> machines() {
    return group.members().stream().map(RaftMember::machine).toList();
  }

  @Override
  public List<String> addresses() {
    return group.members().stream().map(it -> it.node().address()).toList();
  }

  @Override
  public SimTransport newTransport(SimClient client, long clientId) {
    return new ClusterTransport(environment, group, client, clientId);
  }

  @Override
  public void start() {
    group.startAll();
    new SimCredentials(environment, group, processes).start();
  }

  @Override
  public void connectivityChanged() {
    group.connectivityChanged();
  }

  @Override
  public Optional<ElectionView> election(ElectionName name) {
    return group.log().state().election(name);
  }

  @Override
  public long lastToken(ElectionName name) {
    return group.log().state().lastToken();
  }
}
