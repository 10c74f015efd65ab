package dev.incumbent.lab.simulation.cluster;

import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.lab.simulation.SimCoordinator;
import dev.incumbent.lab.simulation.SimEnvironment;
import dev.incumbent.lab.simulation.check.InvariantChecks;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimProcess;
import dev.incumbent.lab.simulation.client.SimTransport;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The built-in cluster as a coordinator: production nodes on a model of Raft. */
public final class SimCluster implements SimCoordinator {
  private static final String STRAY_ID = "00000000000000000000000000000002";

  private final SimEnvironment environment;
  private final List<SimProcess> processes;
  private final RaftGroup group;

  /** The second cluster that a stray node has formed, even if that node has stopped since. */
  private Optional<RaftGroup> stray = Optional.empty();

  public SimCluster(
      SimEnvironment environment, List<SimProcess> processes, SimNode.Listener listener) {
    this.environment = environment;
    this.processes = processes;
    List<SimMachine> machines =
        IntStream.range(0, environment.scenario.shape().nodes())
            .mapToObj(this::newMachine)
            .toList();
    group =
        new RaftGroup(
            environment,
            processes,
            listener,
            SimEnvironment.CLUSTER_ID,
            environment.invariants,
            machines);
  }

  private SimMachine newMachine(int index) {
    return environment.newMachine(index, "n" + (index + 1));
  }

  /** Bootstraps a cluster of one node, which answers at the address of that member. */
  public void startStrayNode(int member) {
    RaftGroup second =
        new RaftGroup(
            environment,
            processes,
            new SimNode.Listener() {},
            STRAY_ID,
            new InvariantChecks(environment.scheduler, environment.scenario.shape()),
            List.of(newMachine(member)));
    stray = Optional.of(second);
    second.startAll();
  }

  public void stopStrayNode() {
    stray.ifPresent(it -> it.crash(it.members().getFirst(), true));
  }

  /** Whether a stray node has ever answered at that address. */
  public boolean wasStray(String address) {
    return stray.flatMap(it -> it.find(address)).isPresent();
  }

  /** Whether the client has a working stream to every node. */
  public boolean isConnectedToAll(SimClient client) {
    return group.members().stream()
        .map(RaftMember::node)
        .allMatch(node -> node.streams().stream().anyMatch(it -> it.connects(client)));
  }

  /** The node that a new connection to that address reaches. */
  Optional<SimNode> nodeAt(String address) {
    return stray
        .flatMap(it -> it.find(address))
        .filter(it -> it.machine().isUp())
        .or(() -> group.find(address));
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
    return new ClusterTransport(environment, this, client, clientId);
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
