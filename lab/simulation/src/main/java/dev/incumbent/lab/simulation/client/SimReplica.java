package dev.incumbent.lab.simulation.client;

import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import org.jspecify.annotations.Nullable;

/** An application process, through all its lives. */
public final class SimReplica {
  private final SimWorld world;
  private final int number;
  private final SimMachine machine;
  private @Nullable SimClient client;
  private int lives;

  public SimReplica(SimWorld world, int number, SimMachine machine) {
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
    start(SimStanding.Role.CANDIDATE);
  }

  public void start(SimStanding.Role role) {
    machine.start();
    lives++;
    SimClient begun = new SimClient(world, machine, number, lives);
    client = begun;
    begun.start(role);
  }

  public void crash(boolean seen) {
    SimClient dying = client;
    client = null;
    machine.crash();
    if (dying != null) {
      dying.died(seen);
    }
  }
}
