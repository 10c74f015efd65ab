package dev.incumbent.lab.simulation.cluster;

import dev.incumbent.core.machine.CoordinatorState;
import dev.incumbent.core.node.HostEvent;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimCoordinator;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimReplica;
import dev.incumbent.lab.simulation.fault.Injector;
import dev.incumbent.lab.simulation.fault.SimFault;
import dev.incumbent.lab.simulation.runtime.Agenda;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What happens to nodes, to their streams and to their log. */
final class ClusterFaults implements SimCoordinator.Faults {
  private final SimWorld world;
  private final RaftGroup group;
  private final Injector injector;
  private final Combinations combinations;
  private final CopiedFolder copiedFolder;

  /** The backup that was restored last, which a later restore may use again. */
  private @Nullable CoordinatorState backup;

  ClusterFaults(SimWorld world, RaftGroup group, Injector injector) {
    this.world = world;
    this.group = group;
    this.injector = injector;
    combinations = new Combinations(world, group, injector);
    copiedFolder = new CopiedFolder(world, group);
  }

  @Override
  public void inject(SimFault fault, SimReplica process) {
    SimMember member = group.members().get(fault.target() % group.members().size());
    switch (fault.kind()) {
      case NODE_CRASH -> crash(member, fault);
      case NODE_PAUSE -> injector.pause(member.machine(), fault, Exercised.NODE_PAUSE);
      case POWER_LOSS -> powerLoss(fault);
      case NODE_ISOLATED -> isolate(member, fault);
      case RESET -> reset(process, fault);
      case FAILOVER -> group.failOver();
      case APPLY_LAG -> lag(member, fault);
      case RESTORE -> restore(fault);
      case COPIED_FOLDER -> copiedFolder.happen(fault);
      default -> combinations.inject(process, fault);
    }
  }

  private void crash(SimMember member, SimFault fault) {
    if (member.machine().isUp()) {
      world.tally.count(Exercised.NODE_CRASH);
      if (world.scenario.shape().people() && fault.detail() % 2 == 0) {
        world.tally.count(Exercised.NODE_STOPPED);
        member.node().tell(new HostEvent.Stopping());
      }
      group.crash(member, fault.detail() % 3 > 0);
      injector.later(fault, () -> restart(member));
    }
  }

  private void restart(SimMember member) {
    if (!member.machine().isUp() && copiedFolder.mayStart(member)) {
      world.tally.count(Exercised.RESTART);
      group.start(member);
    }
  }

  private void powerLoss(SimFault fault) {
    world.tally.count(Exercised.POWER_LOSS);
    group.members().forEach(member -> crash(member, fault));
  }

  private void isolate(SimMember member, SimFault fault) {
    world.tally.count(Exercised.PARTITION);
    for (SimMember other : group.members()) {
      if (other != member) {
        injector.cutBoth(member.machine(), other.machine(), fault);
      }
    }
  }

  private static void reset(SimReplica process, SimFault fault) {
    SimClient client = process.client();
    if (client != null && !client.streams().isEmpty()) {
      List<SimStream> streams = client.streams();
      streams
          .get(fault.detail() % streams.size())
          .reset(fault.detail() % 3 > 0, fault.detail() % 5 > 0);
    }
  }

  private void lag(SimMember member, SimFault fault) {
    world.tally.count(Exercised.APPLY_LAG);
    member.lagNanos = fault.detail() * 10L * Agenda.MILLI;
    injector.later(fault, () -> member.lagNanos = 0);
  }

  private void restore(SimFault fault) {
    world.tally.count(Exercised.RESTORE);
    for (SimMember member : group.members()) {
      if (member.machine().isUp()) {
        group.crash(member, true);
      }
    }
    copiedFolder.heal();
    if (backup == null || fault.detail() % 2 == 0) {
      backup = group.log().stateAt(group.log().length() * (fault.detail() + 1) / 64);
    }
    group.restore(backup);
    world.judge.restored(group.log().state());
    world.agenda.after(100 * Agenda.MILLI, () -> group.members().forEach(this::restart));
  }

  @Override
  public void heal() {
    copiedFolder.heal();
    for (SimMember member : group.members()) {
      member.lagNanos = 0;
      member.stalledUntilNanos = 0;
      member.machine().resume();
      restart(member);
    }
  }
}
