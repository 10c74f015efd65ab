package dev.incumbent.lab.simulation.cluster;

import dev.incumbent.core.machine.CoordinatorState;
import dev.incumbent.core.node.HostEvent;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimProcess;
import dev.incumbent.lab.simulation.fault.CoordinatorFaults;
import dev.incumbent.lab.simulation.fault.FaultInjector;
import dev.incumbent.lab.simulation.fault.SimFault;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Injects the faults of a cluster's nodes, streams and log. */
public final class ClusterFaults implements CoordinatorFaults {
  private final SimWorld world;
  private final RaftGroup group;
  private final FaultInjector injector;
  private final CompoundFaults compoundFaults;
  private final DirectoryRollback directoryRollback;

  /** The last backup that was restored. A later restore may use it again. */
  private @Nullable CoordinatorState backup;

  public ClusterFaults(SimWorld world, SimCluster cluster, FaultInjector injector) {
    this.world = world;
    group = cluster.group();
    this.injector = injector;
    compoundFaults = new CompoundFaults(world, group, injector);
    directoryRollback = new DirectoryRollback(world, group);
  }

  @Override
  public void inject(SimFault fault, SimProcess process) {
    RaftMember member = group.members().get(fault.target() % group.members().size());
    switch (fault.kind()) {
      case NODE_CRASH -> crash(member, fault);
      case NODE_PAUSE -> injector.pause(member.machine(), fault, Exercised.NODE_PAUSE);
      case POWER_LOSS -> powerLoss(fault);
      case NODE_ISOLATED -> isolate(member, fault);
      case RESET -> resetStream(process, fault);
      case FAILOVER -> group.failOver();
      case APPLY_LAG -> delayApply(member, fault);
      case RESTORE -> restore(fault);
      case COPIED_FOLDER -> directoryRollback.inject(fault);
      default -> compoundFaults.inject(process, fault);
    }
  }

  private void crash(RaftMember member, SimFault fault) {
    if (member.machine().isUp()) {
      world.tally.count(Exercised.NODE_CRASH);
      if (world.scenario.shape().adminWorkload() && fault.detail() % 2 == 0) {
        world.tally.count(Exercised.NODE_STOPPED);
        member.node().deliver(new HostEvent.Stopping());
      }
      group.crash(member, fault.detail() % 3 > 0);
      injector.whenFaultEnds(fault, () -> restart(member));
    }
  }

  private void restart(RaftMember member) {
    if (!member.machine().isUp() && directoryRollback.mayStart(member)) {
      world.tally.count(Exercised.RESTART);
      group.start(member);
    }
  }

  private void powerLoss(SimFault fault) {
    world.tally.count(Exercised.POWER_LOSS);
    group.members().forEach(member -> crash(member, fault));
  }

  private void isolate(RaftMember member, SimFault fault) {
    world.tally.count(Exercised.PARTITION);
    for (RaftMember other : group.members()) {
      if (other != member) {
        injector.partition(member.machine(), other.machine(), fault);
      }
    }
  }

  private static void resetStream(SimProcess process, SimFault fault) {
    SimClient client = process.client();
    if (client != null && !ClusterTransport.streams(client).isEmpty()) {
      List<SimStream> streams = ClusterTransport.streams(client);
      streams
          .get(fault.detail() % streams.size())
          .reset(fault.detail() % 3 > 0, fault.detail() % 5 > 0);
    }
  }

  private void delayApply(RaftMember member, SimFault fault) {
    world.tally.count(Exercised.APPLY_LAG);
    member.applyLagNanos = fault.detail() * 10L * Scheduler.MILLI;
    injector.whenFaultEnds(fault, () -> member.applyLagNanos = 0);
  }

  private void restore(SimFault fault) {
    world.tally.count(Exercised.RESTORE);
    for (RaftMember member : group.members()) {
      if (member.machine().isUp()) {
        group.crash(member, true);
      }
    }
    directoryRollback.heal();
    if (backup == null || fault.detail() % 2 == 0) {
      backup = group.log().stateAt(group.log().length() * (fault.detail() + 1) / 64);
    }
    group.restore(backup);
    world.invariants.onRestore(group.log().state());
    world.scheduler.after(100 * Scheduler.MILLI, () -> group.members().forEach(this::restart));
  }

  @Override
  public void heal() {
    directoryRollback.heal();
    for (RaftMember member : group.members()) {
      member.applyLagNanos = 0;
      member.stalledUntilNanos = 0;
      member.machine().resume();
      restart(member);
    }
  }
}
