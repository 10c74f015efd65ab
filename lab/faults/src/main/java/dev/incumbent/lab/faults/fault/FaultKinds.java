package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.machine.LabRequirement;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Every kind of fault, by name.
 *
 * <p>In these names, {@code leader} means the leaders of the elections {@code counter} and {@code
 * ledger}, {@code runner} the leading {@code incumbent run}, and {@code raft-leader} the leading
 * node.
 */
public final class FaultKinds {
  private static final Map<String, Fault> ALL = new LinkedHashMap<>();

  static {
    processes();
    disks();
    clocks();
    networks();
    members();
  }

  private FaultKinds() {}

  private static void processes() {
    ALL.put("crash-leader", new CrashFault(FaultTargets.LEADER));
    ALL.put("crash-runner", new CrashFault(FaultTargets.RUNNER));
    ALL.put("crash-raft-leader", new CrashFault(FaultTargets.RAFT_LEADER));
    ALL.put("crash-follower", new CrashFault(FaultTargets.FOLLOWER));
    ALL.put("crash-all-nodes", new CrashFault(FaultTargets.NODES));
    ALL.put("crash-everything", new CrashFault(FaultTargets.EVERYTHING));
    ALL.put("pause-leader", new PauseFault(FaultTargets.LEADER));
    ALL.put("pause-runner", new PauseFault(FaultTargets.RUNNER));
    ALL.put("pause-raft-leader", new PauseFault(FaultTargets.RAFT_LEADER));
    ALL.put("pause-majority", new PauseMajorityFault());
    ALL.put("pause-everything", new PauseFault(FaultTargets.EVERYTHING));
    ALL.put("move-raft-leader", new MoveLeaderFault());
    ALL.put("starve-raft-leader", new CpuStarvationFault(FaultTargets.RAFT_LEADER));
    ALL.put("starve-nodes", new CpuStarvationFault(FaultTargets.NODES));
  }

  private static void disks() {
    ALL.put("wiped-node", new RefusedStartFault("an emptied folder", RefusedStartFault::wiped));
    ALL.put(
        "copied-node", new RefusedStartFault("a copy of its folder", RefusedStartFault::copied));
    ALL.put("copied-running-node", new RestoredCopyFault());
    ALL.put("full-disk", new FullDiskFault());
    ALL.put("failing-disk-raft-leader", new FailingDiskFault(FaultTargets.RAFT_LEADER));
    ALL.put("failing-disk-follower", new FailingDiskFault(FaultTargets.FOLLOWER));
    ALL.put("slow-disk-raft-leader", new SlowDiskFault(FaultTargets.RAFT_LEADER));
    ALL.put("slow-disk-follower", new SlowDiskFault(FaultTargets.FOLLOWER));
    ALL.put("degraded-disk-raft-leader", new DegradedDiskFault());
    ALL.put("slow-disks-election", new SlowElectionFault());
    ALL.put("power-loss", new PowerLossFault());
  }

  private static void members() {
    for (MemberChangeFault.Disruption disruption : MemberChangeFault.Disruption.values()) {
      for (MemberChangeFault.Phase phase : MemberChangeFault.Phase.values()) {
        String name = "member-" + disruption + "-" + phase;
        ALL.put(
            name.toLowerCase(Locale.ROOT).replace('_', '-'),
            new MemberChangeFault(disruption, phase));
      }
    }
  }

  private static void clocks() {
    ALL.put("wall-forward", new WallClockFault(1));
    ALL.put("wall-back", new WallClockFault(-1));
    List<Double> within = List.of(0.991, 1.009);
    List<Double> beyond = List.of(0.5, 2.0);
    ALL.put("clock-rate-within", new ClockRateFault(within, true, false));
    ALL.put("clock-rate-beyond", new ClockRateFault(beyond, false, false));
    ALL.put("node-clock-rate-within", new ClockRateFault(within, true, true));
    ALL.put("node-clock-rate-beyond", new ClockRateFault(beyond, false, true));
  }

  private static void networks() {
    ALL.put("partition-raft-leader", new PartitionFault(PartitionFault::isolatedLeader));
    ALL.put("partition-halves", new PartitionFault(PartitionFault::halves));
    ALL.put("partition-minority", new PartitionFault(PartitionFault::minority));
    ALL.put("partition-one-way", new PartitionFault(PartitionFault::oneWay));
    ALL.put("partition-bridge", new PartitionFault(PartitionFault::bridge));
    ALL.put("partition-ring", new PartitionFault(PartitionFault::ring));
    ALL.put("unreachable-raft-leader", new UnreachableLeaderFault());
    ALL.put("loss", new LossFault());
    ALL.put("delay", new DelayFault());
    ALL.put("reset", new ResetFault());
    ALL.put("squeeze", new BandwidthFault());
  }

  /** Returns the names of all kinds, in display order. */
  public static List<String> names() {
    return List.copyOf(ALL.keySet());
  }

  /** Returns those of the given kinds that this machine does not support, each with the reason. */
  public static SortedMap<String, String> missing(Collection<String> names) {
    SortedMap<String, String> missing = new TreeMap<>();
    for (String name : names) {
      of(name)
          .requirement()
          .flatMap(LabRequirement::missing)
          .ifPresent(why -> missing.put(name, why));
    }
    return missing;
  }

  /** Returns the kind with the given name. */
  public static Fault of(String name) {
    Fault fault = ALL.get(name);
    if (fault == null) {
      throw new IllegalArgumentException("kind '" + name + "' is unknown: allowed " + names());
    }
    return fault;
  }
}
