package dev.incumbent.lab.simulation.workload;

import dev.incumbent.lab.simulation.SimEnvironment;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimLeadership;
import dev.incumbent.lab.simulation.client.SimWorkload;

/** Starts the workloads that the scenario gives to one client. */
public final class Workloads implements SimWorkload {
  private final SimEnvironment environment;
  private final SimClient client;
  private final KeyClient keys;

  public Workloads(SimEnvironment environment, SimClient client) {
    this.environment = environment;
    this.client = client;
    keys = new KeyClient(environment, client);
  }

  /** That client's user of the cluster's key-value store. */
  public static KeyClient keysOf(SimClient client) {
    return ((Workloads) client.workload()).keys;
  }

  @Override
  public void start() {
    if (environment.scenario.shape().keys()) {
      keys.start();
    }
    if (environment.scenario.shape().adminWorkload()) {
      new AdminWorkload(environment, client).start();
    }
  }

  @Override
  public Work lead(SimLeadership leadership) {
    LeaderWork work = new LeaderWork(environment, client, leadership);
    work.start();
    if (environment.scenario.shape().keys()) {
      new KeyWriter(environment, client, leadership, keys).start();
    }
    return work::stop;
  }
}
