package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import dev.incumbent.lab.faults.machine.LabRequirement;
import dev.incumbent.lab.faults.machine.SystemCallShim;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The wall clocks jump, each by a time of its own, and later back. No other clock notices. */
record WallClockFault(int sign) implements Fault {
  private static final List<Duration> JUMPS =
      List.of(
          Duration.ofMillis(300),
          Duration.ofSeconds(5),
          Duration.ofMinutes(7),
          Duration.ofHours(30));

  @Override
  public Layer layer() {
    return Layer.PROCESS;
  }

  @Override
  public Optional<LabRequirement> need() {
    return Optional.of(LabRequirement.COMPILER);
  }

  @Override
  public Injected inject(LabCluster cluster, Random random) {
    List<Jumped> jumped = new ArrayList<>();
    for (LabProcess member : cluster.members()) {
      Duration by = JUMPS.get(random.nextInt(JUMPS.size())).multipliedBy(sign);
      SystemCallShim shim = member.bend();
      jumped.add(new Jumped(member, by, shim.shiftedReadings()));
      shim.shiftWall(by.toMillis());
    }
    return new Shifted(jumped, cluster.nodes());
  }

  private record Jumped(LabProcess member, Duration by, long before) {
    long readings() {
      return member.bend().shiftedReadings() - before;
    }
  }

  /** That each process read a shifted clock; empty if one did not. */
  static String shown(Map<String, Long> readings) {
    return readings.containsValue(0L) ? "" : "shifted readings: " + readings;
  }

  /**
   * @param nodes need not have read theirs: a follower has no use for it
   */
  private record Shifted(List<Jumped> jumped, List<LabProcess> nodes) implements Injected {
    @Override
    public String target() {
      return jumped.stream()
          .map(j -> j.member() + " by " + j.by().toMillis() + " ms")
          .collect(Collectors.joining(", "));
    }

    @Override
    public String heal() {
      Map<String, Long> readings = new TreeMap<>();
      for (Jumped one : jumped) {
        one.member().bend().shiftWall(0);
        if (one.readings() > 0 || !nodes.contains(one.member())) {
          readings.put(one.member().toString(), one.readings());
        }
      }
      return shown(readings);
    }
  }
}
