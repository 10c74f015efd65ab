package dev.incumbent.lab.simulation.cluster;

import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.client.SimProcess;
import dev.incumbent.lab.simulation.fault.FaultInjector;
import dev.incumbent.lab.simulation.fault.SimFault;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import java.util.ArrayList;
import java.util.List;

/**
 * Combinations of faults that occur together in production, but that independent random choices
 * would rarely produce.
 */
final class CompoundFaults {
  private final SimWorld world;
  private final RaftGroup group;
  private final FaultInjector injector;

  CompoundFaults(SimWorld world, RaftGroup group, FaultInjector injector) {
    this.world = world;
    this.group = group;
    this.injector = injector;
  }

  void inject(SimProcess process, SimFault fault) {
    if (fault.kind() == SimFault.Kind.LEADER_ISOLATED) {
      isolateLeader(process, fault);
    } else {
      stallLog(process, fault);
    }
  }

  /**
   * Partitions off the Raft leader together with a process, for long enough that the majority
   * elects another leader, which expires the sessions that it does not hear from.
   */
  private void isolateLeader(SimProcess process, SimFault fault) {
    RaftMember leader = group.leader();
    if (leader == null) {
      return;
    }
    world.tally.count(Exercised.LEADER_ISOLATED);
    SimFault partition =
        withDuration(fault, fault.millis() + 2 * world.scenario.shape().ttlMillis());
    for (SimMachine other : otherMachines(leader.machine(), process.machine())) {
      injector.partition(leader.machine(), other, partition);
      injector.partition(process.machine(), other, partition);
    }
  }

  /**
   * Partitions off a process until its session is due to expire. Just then the Raft leader's disk
   * stalls with entries pending, the node is re-elected, and the old entries reach the log in the
   * new term.
   */
  private void stallLog(SimProcess process, SimFault fault) {
    long ttlNanos = world.scenario.shape().ttlMillis() * Scheduler.MILLI;
    injector.isolate(process, withDuration(fault, world.scenario.shape().ttlMillis() * 102 / 100));
    world.scheduler.after(
        ttlNanos * 70 / 100,
        () -> {
          RaftMember leader = group.leader();
          if (!world.faultFree && leader != null) {
            world.tally.count(Exercised.LOG_STALLED);
            leader.stalledUntilNanos = world.scheduler.now() + ttlNanos * 80 / 100;
            world.scheduler.after(ttlNanos * 33 / 100, () -> reelect(leader));
          }
        });
  }

  private void reelect(RaftMember leader) {
    if (!world.faultFree && group.leader() == leader) {
      group.reelect(leader);
    }
  }

  private static SimFault withDuration(SimFault fault, long millis) {
    return new SimFault(fault.atMillis(), fault.kind(), fault.target(), 1, millis);
  }

  private List<SimMachine> otherMachines(SimMachine leader, SimMachine process) {
    List<SimMachine> others = new ArrayList<>();
    group.members().forEach(member -> others.add(member.machine()));
    world.processes.forEach(other -> others.add(other.machine()));
    others.remove(leader);
    others.remove(process);
    return others;
  }
}
