package dev.incumbent.lab.simulation.cluster;

import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.fault.SimFault;
import dev.incumbent.lab.simulation.runtime.Agenda;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node's data folder is put back from a copy that was made since its last start, while the nodes
 * that went on with it are late (S-11).
 *
 * <pre>
 * the folder is copied; a minority of the others leaves; the rest goes on
 * after a while  all lose their power; the minority starts, and the node on the copy
 * later          the rest starts
 * </pre>
 *
 * <p>Everybody else has been shown a mark that the copy lacks, so whoever answers refuses it: the
 * node is down until its newest folder is back. Let in, it makes a majority of those that have not
 * what was acknowledged, which the judge must see.
 */
final class CopiedFolder {
  private static final long LEAVE_NANOS = 100 * Agenda.MILLI;

  private final SimWorld world;
  private final RaftGroup group;
  private @Nullable SimMember refused;
  private boolean happened;

  CopiedFolder(SimWorld world, RaftGroup group) {
    this.world = world;
    this.group = group;
  }

  /** Once in a world, if all nodes run. */
  void happen(SimFault fault) {
    List<SimMember> others = new ArrayList<>(group.members());
    SimMember copied = others.remove(fault.target() % others.size());
    if (happened || !group.members().stream().allMatch(it -> it.machine().runs())) {
      return;
    }
    happened = true;
    world.tally.count(Exercised.COPIED_FOLDER);
    long copy = copied.match;
    List<SimMember> leaving = others.subList(0, others.size() / 2);
    List<SimMember> late = others.subList(others.size() / 2, others.size());
    unlessHealed(LEAVE_NANOS, () -> leaving.forEach(this::crash));
    unlessHealed(
        LEAVE_NANOS + fault.millis() * Agenda.MILLI,
        () -> {
          late.forEach(this::crash);
          crash(copied);
          putBack(copied, copy);
          leaving.forEach(this::start);
        });
    unlessHealed(LEAVE_NANOS + 4 * fault.millis() * Agenda.MILLI, () -> late.forEach(this::start));
  }

  private void unlessHealed(long nanos, Runnable task) {
    world.agenda.after(
        nanos,
        () -> {
          if (!world.calm) {
            task.run();
          }
        });
  }

  private void crash(SimMember member) {
    if (member.machine().isUp()) {
      group.crash(member, true);
    }
  }

  private void start(SimMember member) {
    if (!member.machine().isUp() && mayStart(member)) {
      group.start(member);
    }
  }

  private void putBack(SimMember copied, long copy) {
    if (world.tampering.refusesCopies()) {
      refused = copied;
    } else {
      copied.match = Math.min(copied.match, copy);
      start(copied);
    }
  }

  /** Whether that node's folder is one that its peers take. */
  boolean mayStart(SimMember member) {
    return member != refused;
  }

  /** The newest folder is there again. */
  void heal() {
    refused = null;
  }
}
