package dev.incumbent.lab.simulation.client;

import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import org.jspecify.annotations.Nullable;

/** An application process, across its crashes and restarts. Each start creates a new client. */
public final class SimProcess {
  private final SimWorld world;
  private final int number;
  private final SimMachine machine;
  private @Nullable SimClient client;
  private int incarnations;

  public SimProcess(SimWorld world, int number, SimMachine machine) {
    this.world = world;
    this.number = number;
    this.machine = machine;
  }

  public SimMachine machine() {
    return machine;
  }

  public @Nullable SimClient client() {
    return client;
  }

  public void start() {
    start(SimApplication.Role.CANDIDATE);
  }

  public void start(SimApplication.Role role) {
    machine.start();
    incarnations++;
    SimClient started = new SimClient(world, machine, number, incarnations);
    client = started;
    started.start(role);
  }

  public void crash(boolean peersNotice) {
    SimClient crashed = client;
    client = null;
    machine.crash();
    if (crashed != null) {
      crashed.onCrash(peersNotice);
    }
  }
}
