package dev.incumbent.lab.simulation;

import dev.incumbent.lab.simulation.churn.ChurnSimulation;
import dev.incumbent.lab.simulation.churn.Swarm;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Runs consecutive seeds, each in every chosen simulation, until one violates an invariant, all
 * have run, or the caller stops it.
 *
 * <p>It is single-threaded and reads no clock: the caller enforces any time limit.
 */
public final class SimSoak {
  /**
   * A soak of at least this many seeds of the steady simulation must cover every {@link Exercised}
   * constant.
   */
  public static final long FULL_COVERAGE_SEEDS = 10_000;

  private final long from;
  private final long seeds;
  private final List<SimKind> kinds;
  private final Tally tally = new Tally();
  private final Tally steadyTally = new Tally();
  private long done;
  private Optional<SimRun> violated = Optional.empty();

  /**
   * @param from the first seed
   * @param seeds the maximum number of seeds
   */
  public SimSoak(long from, long seeds, List<SimKind> kinds) {
    this.kinds = List.copyOf(kinds);
    this.from = from;
    this.seeds = seeds;
  }

  /** Runs seeds while {@code keepGoing} returns true. Returns whether seeds remain to be run. */
  public boolean run(BooleanSupplier keepGoing) {
    while (violated.isEmpty() && done < seeds) {
      if (!keepGoing.getAsBoolean()) {
        return true;
      }
      for (int i = 0; i < kinds.size() && violated.isEmpty(); i++) {
        add(runSeed(kinds.get(i), from + done, false));
      }
      done++;
    }
    return false;
  }

  /**
   * Runs one seed of one simulation.
   *
   * @param fullTrace whether the result has every line of the trace
   */
  public static SimRun runSeed(SimKind kind, long seed, boolean fullTrace) {
    return switch (kind) {
      case STEADY -> Simulation.run(SimScenario.of(seed), Mutation.NONE, fullTrace);
      case CHURN -> ChurnSimulation.run(Swarm.of(seed), Mutation.NONE, fullTrace);
    };
  }

  /** Reduces the violating run of a seed to the faults and features that it needs. */
  private static SimRun shrink(SimRun violated) {
    return switch (violated.kind()) {
      case STEADY -> Shrinker.shrink(violated, Mutation.NONE);
      case CHURN -> ChurnSimulation.shrink(Swarm.of(violated.scenario().seed()));
    };
  }

  private void add(SimRun run) {
    tally.add(run.tally());
    if (run.kind() == SimKind.STEADY) {
      steadyTally.add(run.tally());
    }
    violated = Optional.of(run).filter(it -> it.violation().isPresent());
  }

  /** The number of seeds run so far. */
  public long done() {
    return done;
  }

  /** The coverage counters of all seeds run so far. */
  public Tally tally() {
    return tally;
  }

  /** The run that violated an invariant, shrunk to a minimal set of faults. */
  public Optional<SimRun> violated() {
    return violated.map(SimSoak::shrink);
  }

  /** The faults and outcomes that never occurred. Empty below {@link #FULL_COVERAGE_SEEDS}. */
  public List<Exercised> missing() {
    List<Exercised> missing = new ArrayList<>();
    for (Exercised kind : Exercised.values()) {
      if (done >= FULL_COVERAGE_SEEDS
          && kinds.contains(SimKind.STEADY)
          && steadyTally.of(kind) == 0) {
        missing.add(kind);
      }
    }
    return missing;
  }
}
