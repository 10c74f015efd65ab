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
 * Makes the clocks of all candidates, or of all nodes, run at a different rate. The processes are
 * restarted to apply the rate, and again to undo it.
 *
 * <p>Within the drift bound, leases must still not overlap (S-2). Beyond it they may, and only
 * fencing protects the data (S-3), so the candidates are exempt from the lease checks.
 */
record ClockRateFault(List<Double> rates, boolean withinBound, boolean ofNodes) implements Fault {
  @Override
  public Layer layer() {
    return ofNodes ? Layer.ALONE : Layer.PROCESS;
  }

  @Override
  public Optional<LabRequirement> requirement() {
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
      (ofNodes ? cluster.clients() : victims).forEach(cluster::exemptFromLeaseChecks);
    }
    return new Skewed(cluster, rate, before, ofNodes && !withinBound);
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

  /** Returns evidence that each clock ran at about the expected rate; empty if one did not. */
  static String evidence(double expected, Map<String, ClockRate> clocks) {
    List<String> rates = new ArrayList<>();
    for (Map.Entry<String, ClockRate> clock : clocks.entrySet()) {
      double rate = clock.getValue().rate();
      if (Math.abs(rate - expected) > Math.abs(1 - expected) / 2) {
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
   * The injected fault.
   *
   * @param exempt whether clients with correct clocks were exempted, so that they must restart too
   */
  private record Skewed(
      LabCluster labCluster,
      double rate,
      Map<LabProcess, Map<String, String>> before,
      boolean exempt)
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
      if (exempt) {
        for (LabProcess client : labCluster.clients()) {
          client.crash();
        }
        restart(labCluster, labCluster.clients());
      }
      return evidence(rate, clocks);
    }
  }
}
