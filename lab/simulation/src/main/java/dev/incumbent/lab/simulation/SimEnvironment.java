package dev.incumbent.lab.simulation;

import dev.incumbent.core.access.Principal;
import dev.incumbent.lab.simulation.check.InvariantChecks;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import dev.incumbent.lab.simulation.runtime.SimClock;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import dev.incumbent.lab.simulation.runtime.SimNetwork;
import dev.incumbent.lab.simulation.runtime.Trace;
import dev.incumbent.lab.simulation.workload.FencedStorage;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the components of one run share: virtual time, randomness, the network, the fenced storage,
 * the trace and the invariant checks. It knows no process and no coordinator, so those depend on
 * it, and only the code that drives a run depends on the whole {@link SimWorld}.
 */
public class SimEnvironment {
  public static final String CLUSTER_ID = "00000000000000000000000000000001";

  public final SimScenario scenario;
  public final Mutation mutation;
  public final EnvironmentListener listener;
  public final Scheduler scheduler = new Scheduler();
  public final Trace trace;
  public final Tally tally = new Tally();
  public final SimNetwork network;
  public final InvariantChecks invariants;
  public final FencedStorage storage;

  /** The credentials that differ from the scenario's, by the name of their machine. */
  public final Map<String, Principal> credentials = new TreeMap<>();

  /** If set, no more faults occur, and work returns only when it is signalled to stop. */
  public boolean faultFree;

  SimEnvironment(
      SimScenario scenario, Mutation mutation, EnvironmentListener listener, boolean fullTrace) {
    this.scenario = scenario;
    this.mutation = mutation;
    this.listener = listener;
    trace = new Trace(scheduler, fullTrace);
    SimScenario.Shape shape = scenario.shape();
    int storageNumber = shape.coordinatorMachines() + shape.processes();
    network = new SimNetwork(scheduler, random("network"), storageNumber + 1);
    invariants = new InvariantChecks(scheduler, shape);
    storage =
        new FencedStorage(
            newMachine(storageNumber, "storage"), mutation, invariants, tally, listener);
  }

  /** The random stream of the component with that label. */
  public final SeededRandom random(String label) {
    return listener.random(scenario.seed(), label);
  }

  /** The credential of the client on that machine. */
  public final Principal credential(String machine) {
    return credentials.getOrDefault(machine, scenario.credential(machine));
  }

  /** Creates a machine whose clocks have a random origin, offset and drift. */
  public final SimMachine newMachine(int number, String name) {
    SeededRandom random = random("clock " + name);
    long ppm =
        scenario.shape().withinRateBound()
            ? random.between(-4_900, 4_900)
            : excessiveDriftPpm(random);
    long origin = random.between(-1L << 60, 1L << 60);
    SimClock clock =
        new SimClock(scheduler, origin, ppm, random.between(-100_000_000, 100_000_000));
    return new SimMachine(number, name, scheduler, clock);
  }

  private static long excessiveDriftPpm(SeededRandom random) {
    return random.between(-300_000, 300_000);
  }
}
