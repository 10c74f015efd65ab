package dev.incumbent.lab.simulation.conditions;

import dev.incumbent.lab.simulation.SimKind;
import dev.incumbent.lab.simulation.SimSoak;
import dev.incumbent.lab.simulation.renewals.IdleSeeds;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Runs the suite's seeds of each simulation, and returns the conditions that hold in each seed. It
 * runs beside the instrumented classes. The simulations' own tests report these seeds' violations.
 */
public final class Simulations implements Supplier<Map<String, List<BitSet>>> {
  private static final long SEEDS = 1_000;
  private static final long IDLE_SEEDS = 400;

  @Override
  public Map<String, List<BitSet>> get() {
    Map<String, List<BitSet>> bySimulation = new LinkedHashMap<>();
    Hits.take();
    for (SimKind kind : SimKind.values()) {
      List<BitSet> seeds = new ArrayList<>();
      for (long seed = 1; seed <= SEEDS; seed++) {
        SimSoak.runSeed(kind, seed, false);
        seeds.add(Hits.take());
      }
      bySimulation.put(kind.name().toLowerCase(Locale.ROOT), seeds);
    }
    List<BitSet> seeds = new ArrayList<>();
    IdleSeeds.run(IDLE_SEEDS, () -> seeds.add(Hits.take()));
    bySimulation.put("idle", seeds);
    return bySimulation;
  }
}
