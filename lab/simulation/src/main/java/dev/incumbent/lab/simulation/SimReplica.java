package dev.incumbent.lab.simulation;

import org.jspecify.annotations.Nullable;

/** An application process, through all its lives. */
final class SimReplica {
  private final SimWorld world;
  private final int number;
  private final SimMachine machine;
  private @Nullable SimClient client;
  private int lives;

  SimReplica(SimWorld world, int number, SimMachine machine) {
    this.world = world;
    this.number = number;
    this.machine = machine;
  }

  SimMachine machine() {
    return machine;
  }

  @Nullable SimClient client() {
    return client;
  }

  void start() {
    start(SimStanding.Role.CANDIDATE);
  }

  void start(SimStanding.Role role) {
    machine.start();
    lives++;
    SimClient begun = new SimClient(world, machine, number, lives);
    client = begun;
    begun.start(role);
  }

  void crash(boolean seen) {
    SimClient dying = client;
    client = null;
    machine.crash();
    if (dying != null) {
      dying.died(seen);
    }
  }
}
