package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import dev.incumbent.lab.faults.machine.LabRequirement;
import dev.incumbent.lab.faults.machine.PacketDelay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** Delays every incoming packet by a random time, which also reorders packets. */
record DelayFault() implements Fault {
  @Override
  public Layer layer() {
    return Layer.NETWORK;
  }

  @Override
  public Optional<LabRequirement> requirement() {
    return Optional.of(LabRequirement.PACKET_QUEUE);
  }

  @Override
  public Injected inject(LabCluster cluster, Random random) {
    Duration base = Duration.ofMillis(2 + random.nextInt(19));
    Duration jitter = Duration.ofMillis(10 + random.nextInt(51));
    List<PacketDelay> delays = new ArrayList<>();
    for (LabProcess member : cluster.members()) {
      delays.add(PacketDelay.at(member.host(), base, jitter));
    }
    String target = base.toMillis() + " to " + base.plus(jitter).toMillis() + " ms to every host";
    return new Delayed(target, delays);
  }

  /** Returns evidence that every host delayed packets and some were reordered; empty if not. */
  static String evidence(List<PacketDelay.Counts> all) {
    long held = all.stream().mapToLong(PacketDelay.Counts::held).sum();
    long overtaken = all.stream().mapToLong(PacketDelay.Counts::overtaken).sum();
    boolean everywhere = all.stream().allMatch(c -> c.held() > 0);
    return everywhere && overtaken > 0
        ? held + " packets waited, " + overtaken + " were overtaken"
        : "";
  }

  private record Delayed(String target, List<PacketDelay> delays) implements Injected {
    @Override
    public String heal() {
      return evidence(delays.stream().map(PacketDelay::end).toList());
    }
  }
}
