package dev.incumbent.lab.simulation.cluster;

import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.client.SimReplica;
import dev.incumbent.lab.simulation.fault.Injector;
import dev.incumbent.lab.simulation.fault.SimFault;
import dev.incumbent.lab.simulation.runtime.Agenda;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import java.util.ArrayList;
import java.util.List;

/** Faults that come together in real life, and are drawn together too rarely one by one. */
final class Combinations {
  private final SimWorld world;
  private final RaftGroup group;
  private final Injector injector;

  Combinations(SimWorld world, RaftGroup group, Injector injector) {
    this.world = world;
    this.group = group;
    this.injector = injector;
  }

  void inject(SimReplica process, SimFault fault) {
    if (fault.kind() == SimFault.Kind.LEADER_ISOLATED) {
      isolateLeader(process, fault);
    } else {
      stallLog(process, fault);
    }
  }

  /**
   * A part of the network is cut off, and in it are the Raft leader and a process: for long enough
   * that the others elect another leader, which expires whom it does not hear.
   */
  private void isolateLeader(SimReplica process, SimFault fault) {
    SimMember leader = group.leader();
    if (leader == null) {
      return;
    }
    world.tally.count(Exercised.LEADER_ISOLATED);
    SimFault cut = lasting(fault, fault.millis() + 2 * world.scenario.shape().ttlMillis());
    for (SimMachine other : others(leader.machine(), process.machine())) {
      injector.cutBoth(leader.machine(), other, cut);
      injector.cutBoth(process.machine(), other, cut);
    }
  }

  /**
   * A process is cut off until its session is due to expire. Just then the Raft leader's disk
   * stalls with what it was given, the node is elected anew, and the old entries come out later.
   */
  private void stallLog(SimReplica process, SimFault fault) {
    long ttl = world.scenario.shape().ttlMillis() * Agenda.MILLI;
    injector.isolate(process, lasting(fault, world.scenario.shape().ttlMillis() * 102 / 100));
    world.agenda.after(
        ttl * 70 / 100,
        () -> {
          SimMember leader = group.leader();
          if (!world.calm && leader != null) {
            world.tally.count(Exercised.LOG_STALLED);
            leader.stalledUntilNanos = world.agenda.now() + ttl * 80 / 100;
            world.agenda.after(ttl * 33 / 100, () -> electAnew(leader));
          }
        });
  }

  private void electAnew(SimMember leader) {
    if (!world.calm && group.leader() == leader) {
      group.electAnew(leader);
    }
  }

  private static SimFault lasting(SimFault fault, long millis) {
    return new SimFault(fault.atMillis(), fault.kind(), fault.target(), 1, millis);
  }

  private List<SimMachine> others(SimMachine leader, SimMachine process) {
    List<SimMachine> others = new ArrayList<>();
    group.members().forEach(member -> others.add(member.machine()));
    world.processes.forEach(replica -> others.add(replica.machine()));
    others.remove(leader);
    others.remove(process);
    return others;
  }
}
