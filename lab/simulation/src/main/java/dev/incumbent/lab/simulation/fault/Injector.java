package dev.incumbent.lab.simulation.fault;

import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimCoordinator;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimReplica;
import dev.incumbent.lab.simulation.runtime.Agenda;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lets the schedule's faults happen, and heals them. */
public final class Injector {
  private final SimWorld world;
  private final Operators operators;
  private final SimCoordinator.Faults coordinatorFaults;
  private boolean healed;

  public Injector(SimWorld world) {
    this.world = world;
    operators = new Operators(world);
    coordinatorFaults = world.coordinator.faults(this);
  }

  public void plan() {
    for (SimFault fault : world.scenario.faults()) {
      world.agenda.at(fault.atMillis() * Agenda.MILLI, () -> inject(fault));
    }
  }

  private void inject(SimFault fault) {
    world.trace.line("fault", 3, fault::toString);
    SimReplica process = world.processes.get(fault.target() % world.processes.size());
    if (fault.kind().of() != SimFault.Of.ANY) {
      coordinatorFaults.inject(fault, process);
      return;
    }
    switch (fault.kind()) {
      case PROCESS_CRASH -> crash(process, fault);
      case PROCESS_PAUSE -> pause(process.machine(), fault, Exercised.PROCESS_PAUSE);
      case CUT -> cut(any(fault.target()), any(fault.detail()), fault);
      case PROCESS_ISOLATED -> isolate(process, fault);
      case STORAGE_ISOLATED -> cutBoth(process.machine(), world.storage.machine(), fault);
      case SLOW_NETWORK -> slow(fault);
      case WALL_JUMP -> jump(process.machine(), fault);
      case STUCK, SICK -> trouble(process, fault);
      default -> operators.act(process, fault);
    }
  }

  /** What ends a fault, unless everything was healed before. */
  public void later(SimFault fault, Runnable task) {
    world.agenda.after(
        fault.millis() * Agenda.MILLI,
        () -> {
          if (!healed) {
            task.run();
          }
        });
  }

  private SimMachine any(int index) {
    List<SimMachine> all = machines();
    return all.get(index % all.size());
  }

  /** Those of the coordinator, then those of processes. */
  private List<SimMachine> machines() {
    List<SimMachine> all = new ArrayList<>(world.coordinator.machines());
    world.processes.forEach(process -> all.add(process.machine()));
    return all;
  }

  public void crash(SimReplica process, SimFault fault) {
    if (process.machine().isUp()) {
      world.tally.count(Exercised.PROCESS_CRASH);
      process.crash(fault.detail() % 3 > 0);
      later(fault, () -> restart(process));
    }
  }

  private void restart(SimReplica process) {
    if (!process.machine().isUp()) {
      world.tally.count(Exercised.RESTART);
      process.start();
    }
  }

  public void pause(SimMachine machine, SimFault fault, Exercised what) {
    if (machine.runs()) {
      world.tally.count(what);
      machine.pause();
      world.coordinator.reconsider();
      later(fault, () -> resume(machine));
    }
  }

  private void resume(SimMachine machine) {
    machine.resume();
    world.coordinator.reconsider();
  }

  private void cut(SimMachine from, SimMachine to, SimFault fault) {
    if (from != to) {
      world.tally.count(Exercised.CUT);
      world.network.cut(from, to);
      world.coordinator.reconsider();
      later(fault, () -> heal(from, to));
    }
  }

  private void heal(SimMachine from, SimMachine to) {
    world.network.heal(from, to);
    world.coordinator.reconsider();
  }

  public void cutBoth(SimMachine one, SimMachine other, SimFault fault) {
    cut(one, other, fault);
    if (fault.detail() % 4 > 0) {
      cut(other, one, fault);
    }
  }

  public void isolate(SimReplica process, SimFault fault) {
    world.tally.count(Exercised.PARTITION);
    for (SimMachine machine : world.coordinator.machines()) {
      cutBoth(process.machine(), machine, fault);
    }
  }

  private void slow(SimFault fault) {
    world.tally.count(Exercised.SLOW_NETWORK);
    world.network.slowest((20 + fault.detail()) * Agenda.MILLI);
    later(fault, () -> world.network.slowest(3 * Agenda.MILLI));
  }

  private void jump(SimMachine machine, SimFault fault) {
    world.tally.count(Exercised.WALL_JUMP);
    machine.clock().setWall((fault.detail() - 24) * fault.millis());
  }

  private void trouble(SimReplica process, SimFault fault) {
    SimClient client = process.client();
    if (client == null) {
      return;
    }
    boolean sick = fault.kind() == SimFault.Kind.SICK;
    if (sick && world.scenario.shape().healthChecked()) {
      world.tally.count(Exercised.UNHEALTHY);
    }
    set(client, sick, true);
    later(fault, () -> set(client, sick, false));
  }

  private static void set(SimClient client, boolean sick, boolean now) {
    if (sick) {
      client.standing().sick(now);
    } else {
      client.standing().stuck(now);
    }
  }

  /** Everything works from now on. */
  public void heal() {
    healed = true;
    world.network.slowest(3 * Agenda.MILLI);
    healNetwork();
    coordinatorFaults.heal();
    for (SimReplica process : world.processes) {
      process.machine().resume();
      restart(process);
      healed(process.client());
    }
    world.coordinator.reconsider();
    operators.resumeAll();
  }

  private void healNetwork() {
    List<SimMachine> all = machines();
    for (SimMachine machine : all) {
      world.network.heal(machine, world.storage.machine());
      world.network.heal(world.storage.machine(), machine);
      for (SimMachine other : all) {
        world.network.heal(machine, other);
      }
    }
  }

  private static void healed(@Nullable SimClient client) {
    if (client != null) {
      client.standing().sick(false);
      client.standing().stuck(false);
    }
  }
}
