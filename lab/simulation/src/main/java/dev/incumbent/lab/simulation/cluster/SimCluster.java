package dev.incumbent.lab.simulation.cluster;

import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.lab.simulation.SimCoordinator;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimWire;
import dev.incumbent.lab.simulation.fault.Injector;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import java.util.List;
import java.util.Optional;

/** A coordinator of nodes that replicate a log. */
public final class SimCluster implements SimCoordinator {
  private final SimWorld world;
  private final RaftGroup group;

  public SimCluster(SimWorld world) {
    this.world = world;
    group = new RaftGroup(world);
  }

  RaftGroup group() {
    return group;
  }

  @Override
  public List<SimMachine> machines() {
    return group.members().stream().map(SimMember::machine).toList();
  }

  @Override
  public List<String> addresses() {
    return group.members().stream().map(it -> it.node().address()).toList();
  }

  @Override
  public SimWire wire(SimClient client, long number) {
    return new SimStreamWire(world, group, client, number);
  }

  @Override
  public Faults faults(Injector injector) {
    return new ClusterFaults(world, group, injector);
  }

  @Override
  public void begin() {
    group.begin();
    new SimCredentials(world, group).begin();
  }

  @Override
  public void reconsider() {
    group.reconsider();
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
