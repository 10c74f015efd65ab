package dev.incumbent.lab.simulation.cluster;

import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimEnvironment;
import dev.incumbent.lab.simulation.fault.SimFault;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Rolls a node's data directory back to a copy taken since its last start, while the other nodes
 * that have its later entries are down (S-11).
 *
 * <ol>
 *   <li>The directory is copied. A minority of the other nodes crashes, and the rest continue.
 *   <li>Later all nodes lose power. The minority restarts, and so does the node, on the copy.
 *   <li>Later still, the rest restart.
 * </ol>
 *
 * <p>Every peer has seen a start marker that the copy lacks, so any peer that answers rejects the
 * node, which stays down until its newest directory is back. If it were admitted, it would form a
 * majority that lacks acknowledged entries, which the invariant checks must detect.
 */
final class DirectoryRollback {
  private static final long MINORITY_CRASH_NANOS = 100 * Scheduler.MILLI;

  private final SimEnvironment environment;
  private final RaftGroup group;
  private @Nullable RaftMember rejected;
  private boolean injected;

  DirectoryRollback(SimEnvironment environment, RaftGroup group) {
    this.environment = environment;
    this.group = group;
  }

  /** Injects the fault at most once per run, and only if all nodes are running. */
  void inject(SimFault fault) {
    List<RaftMember> others = new ArrayList<>(group.members());
    RaftMember copied = others.remove(fault.target() % others.size());
    if (injected || !group.members().stream().allMatch(it -> it.machine().isRunning())) {
      return;
    }
    injected = true;
    environment.tally.count(Exercised.COPIED_FOLDER);
    long copiedLength = copied.syncedLength;
    List<RaftMember> lagging = others.subList(0, others.size() / 2);
    List<RaftMember> upToDate = others.subList(others.size() / 2, others.size());
    afterUnlessHealed(MINORITY_CRASH_NANOS, () -> lagging.forEach(this::crash));
    afterUnlessHealed(
        MINORITY_CRASH_NANOS + fault.millis() * Scheduler.MILLI,
        () -> {
          upToDate.forEach(this::crash);
          crash(copied);
          rollBack(copied, copiedLength);
          lagging.forEach(this::start);
        });
    afterUnlessHealed(
        MINORITY_CRASH_NANOS + 4 * fault.millis() * Scheduler.MILLI,
        () -> upToDate.forEach(this::start));
  }

  private void afterUnlessHealed(long nanos, Runnable task) {
    environment.scheduler.after(
        nanos,
        () -> {
          if (!environment.faultFree) {
            task.run();
          }
        });
  }

  private void crash(RaftMember member) {
    if (member.machine().isUp()) {
      group.crash(member, true);
    }
  }

  private void start(RaftMember member) {
    if (!member.machine().isUp() && mayStart(member)) {
      group.start(member);
    }
  }

  private void rollBack(RaftMember copied, long copiedLength) {
    if (environment.mutation.rejectsCopiedDirectories()) {
      rejected = copied;
    } else {
      copied.syncedLength = Math.min(copied.syncedLength, copiedLength);
      start(copied);
    }
  }

  /** Whether the node's peers accept its data directory. */
  boolean mayStart(RaftMember member) {
    return member != rejected;
  }

  /** Puts the newest directory back. */
  void heal() {
    rejected = null;
  }
}
