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

/**
 * Shifts each process's wall clock by a random offset until healed. Other clocks are unaffected.
 */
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
  public Optional<LabRequirement> requirement() {
    return Optional.of(LabRequirement.COMPILER);
  }

  @Override
  public Injected inject(LabCluster cluster, Random random) {
    List<Jumped> jumped = new ArrayList<>();
    for (LabProcess member : cluster.members()) {
      Duration offset = JUMPS.get(random.nextInt(JUMPS.size())).multipliedBy(sign);
      SystemCallShim shim = member.shim();
      jumped.add(new Jumped(member, offset, shim.shiftedReadings()));
      shim.shiftWallClock(offset.toMillis());
    }
    return new Shifted(jumped, cluster.nodes());
  }

  private record Jumped(LabProcess member, Duration offset, long before) {
    long readings() {
      return member.shim().shiftedReadings() - before;
    }
  }

  /** Returns evidence that each process read a shifted clock; empty if one did not. */
  static String evidence(Map<String, Long> readings) {
    return readings.containsValue(0L) ? "" : "shifted readings: " + readings;
  }

  /**
   * The injected fault.
   *
   * @param nodes need not have read their clocks, because a follower never uses the wall clock
   */
  private record Shifted(List<Jumped> jumped, List<LabProcess> nodes) implements Injected {
    @Override
    public String target() {
      return jumped.stream()
          .map(j -> j.member() + " by " + j.offset().toMillis() + " ms")
          .collect(Collectors.joining(", "));
    }

    @Override
    public String heal() {
      Map<String, Long> readings = new TreeMap<>();
      for (Jumped jump : jumped) {
        jump.member().shim().shiftWallClock(0);
        if (jump.readings() > 0 || !nodes.contains(jump.member())) {
          readings.put(jump.member().toString(), jump.readings());
        }
      }
      return evidence(readings);
    }
  }
}
