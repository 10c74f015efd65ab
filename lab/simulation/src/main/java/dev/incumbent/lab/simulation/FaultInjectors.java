package dev.incumbent.lab.simulation;

import dev.incumbent.lab.simulation.cluster.ClusterFaults;
import dev.incumbent.lab.simulation.cluster.SimCluster;
import dev.incumbent.lab.simulation.fault.FaultInjector;
import dev.incumbent.lab.simulation.store.SimStore;
import dev.incumbent.lab.simulation.store.StoreFaults;

/** Combines the faults of any world with those of its kind of coordinator. */
public final class FaultInjectors {
  private FaultInjectors() {}

  public static FaultInjector of(SimWorld world) {
    return new FaultInjector(
        world,
        injector ->
            world.coordinator instanceof SimStore store
                ? new StoreFaults(world, store, injector)
                : new ClusterFaults(world, (SimCluster) world.coordinator, injector));
  }
}
