package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.ClockRate;
import dev.incumbent.lab.faults.LabCluster;
import dev.incumbent.lab.faults.LabProcess;
import dev.incumbent.lab.faults.machine.LabRequirement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/**
 * The clocks of all candidates, or of all nodes, run at another rate than the others'. They are
 * started anew for that, and once more to undo it.
 *
 * <p>Within the bound leases must not overlap all the same (S-2). Beyond it they may, and only the
 * storage decides (S-3): what candidates then say of their leases is not held against them.
 */
record ClockRateFault(List<Double> rates, boolean withinBound, boolean ofNodes) implements Fault {
  @Override
  public Layer layer() {
    return ofNodes ? Layer.ALONE : Layer.PROCESS;
  }

  @Override
  public Optional<LabRequirement> need() {
    return Optional.of(LabRequirement.FAKETIME);
  }

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    double rate = rates.get(random.nextInt(rates.size()));
    Map<LabProcess, Map<String, String>> before = new LinkedHashMap<>();
    List<LabProcess> victims = ofNodes ? cluster.nodes() : cluster.candidates();
    for (LabProcess victim : victims) {
      victim.crash();
      before.put(victim, new TreeMap<>(victim.environment()));
      victim.preload(LabRequirement.faketime(), Map.of("FAKETIME", "+0 x" + rate));
    }
    restart(cluster, victims);
    if (!withinBound) {
      (ofNodes ? cluster.clients() : victims).forEach(cluster::excuse);
    }
    return new Changed(cluster, rate, before, ofNodes && !withinBound);
  }

  private static void restart(LabCluster cluster, Collection<LabProcess> victims)
      throws InterruptedException {
    victims.forEach(LabProcess::restart);
    for (LabProcess victim : victims) {
      if (cluster.nodes().contains(victim)) {
        victim.awaitReady();
      }
    }
  }

  /** That each clock ran at the rate that was asked for, more or less; empty if one did not. */
  static String shown(double wanted, Map<String, ClockRate> clocks) {
    List<String> rates = new ArrayList<>();
    for (Map.Entry<String, ClockRate> clock : clocks.entrySet()) {
      double rate = clock.getValue().rate();
      if (Math.abs(rate - wanted) > Math.abs(1 - wanted) / 2) {
        return "";
      }
      rates.add(
          String.format(
              Locale.ROOT,
              "%s's clock ran at %.4f for %d ms",
              clock.getKey(),
              rate,
              clock.getValue().kernelMillis()));
    }
    return String.join(", ", rates);
  }

  /**
   * @param excused clients whose own clocks are right were excused: they begin anew, too
   */
  private record Changed(
      LabCluster labCluster,
      double rate,
      Map<LabProcess, Map<String, String>> before,
      boolean excused)
      implements Injected {
    @Override
    public String target() {
      String who = labCluster.nodes().containsAll(before.keySet()) ? "node" : "candidate";
      return "every " + who + "'s clock at " + rate;
    }

    @Override
    public String heal() throws InterruptedException {
      Map<String, ClockRate> clocks = new TreeMap<>();
      for (LabProcess victim : before.keySet()) {
        clocks.put(victim.toString(), labCluster.clockRate(victim));
        victim.crash();
        victim.environment().clear();
        victim.environment().putAll(before.get(victim));
      }
      restart(labCluster, before.keySet());
      if (excused) {
        for (LabProcess client : labCluster.clients()) {
          client.crash();
        }
        restart(labCluster, labCluster.clients());
      }
      return shown(rate, clocks);
    }
  }
}
