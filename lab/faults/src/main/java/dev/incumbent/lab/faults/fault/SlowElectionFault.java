package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** Kills the Raft leader after slowing the disks of all the nodes that must elect its successor. */
record SlowElectionFault() implements DiskFault {
  private static final int DELAY_MILLIS = 120;

  @Override
  public Optional<Tolerance> tolerance() {
    return Optional.of(new Tolerance(Duration.ofSeconds(3), false));
  }

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    LabProcess leader = cluster.raftLeader();
    List<Injected> disks =
        PartitionFault.others(cluster.nodes(), List.of(leader)).stream()
            .map(node -> SlowDiskFault.delaySyncs(node, DELAY_MILLIS, List.of()))
            .toList();
    return new Electing(disks, new CrashFault((_, _) -> List.of(leader)).inject(cluster, random));
  }

  private record Electing(List<Injected> disks, Injected crash) implements Injected {
    @Override
    public String target() {
      return crash.target() + " killed, " + DELAY_MILLIS + " ms a sync on the others";
    }

    @Override
    public List<String> affectedCandidates() {
      return List.of();
    }

    @Override
    public String heal() throws InterruptedException {
      List<String> evidence = new ArrayList<>();
      for (Injected disk : disks) {
        evidence.add(disk.heal());
      }
      evidence.add(crash.heal());
      return evidence.contains("") ? "" : String.join("; ", evidence);
    }
  }
}
