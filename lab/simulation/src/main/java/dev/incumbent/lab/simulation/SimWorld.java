package dev.incumbent.lab.simulation;

import dev.incumbent.lab.simulation.check.InvariantChecks;
import dev.incumbent.lab.simulation.client.SimProcess;
import dev.incumbent.lab.simulation.cluster.SimCluster;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import dev.incumbent.lab.simulation.runtime.SimClock;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import dev.incumbent.lab.simulation.runtime.SimNetwork;
import dev.incumbent.lab.simulation.runtime.Trace;
import dev.incumbent.lab.simulation.store.SimStore;
import dev.incumbent.lab.simulation.workload.FencedStorage;
import java.util.ArrayList;
import java.util.List;

/**
 * The state that all components of one run share: virtual time, the network, the coordinator, the
 * processes, the fenced storage, the trace and the invariant checks.
 */
public final class SimWorld {
  public static final String CLUSTER_ID = "00000000000000000000000000000001";

  public final SimScenario scenario;
  public final Mutation mutation;
  public final WorldListener listener;
  public final Scheduler scheduler = new Scheduler();
  public final Trace trace;
  public final Tally tally = new Tally();
  public final SimNetwork network;
  public final InvariantChecks invariants;
  public final SimCoordinator coordinator;
  public final FencedStorage storage;

  /** If set, no more faults occur, and work returns only when it is signalled to stop. */
  public boolean faultFree;

  public final List<SimProcess> processes = new ArrayList<>();

  SimWorld(SimScenario scenario, Mutation mutation, boolean fullTrace) {
    this(scenario, mutation, WorldListener.NONE, fullTrace);
  }

  public SimWorld(
      SimScenario scenario, Mutation mutation, WorldListener listener, boolean fullTrace) {
    this.scenario = scenario;
    this.mutation = mutation;
    this.listener = listener;
    trace = new Trace(scheduler, fullTrace);
    SimScenario.Shape shape = scenario.shape();
    int coordinatorMachines = shape.coordinatorMachines();
    network =
        new SimNetwork(scheduler, random("network"), coordinatorMachines + shape.processes() + 1);
    invariants = new InvariantChecks(scheduler, shape);
    coordinator = shape.store().isPresent() ? new SimStore(this) : new SimCluster(this);
    storage =
        new FencedStorage(this, newMachine(coordinatorMachines + shape.processes(), "storage"));
    for (int i = 0; i < shape.processes(); i++) {
      processes.add(new SimProcess(this, i, newMachine(coordinatorMachines + i, "p" + (i + 1))));
    }
  }

  /** The random stream of the component with that label. */
  public SeededRandom random(String label) {
    return listener.random(scenario.seed(), label);
  }

  /** Creates a machine whose clocks have a random origin, offset and drift. */
  public SimMachine newMachine(int number, String name) {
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

  /** Starts the storage, the coordinator and the processes. */
  public void start() {
    storage.machine().start();
    coordinator.start();
    processes.forEach(SimProcess::start);
  }

  /** Runs until that time, and checks the invariants after every event. */
  public void runUntil(long untilNanos) {
    while (scheduler.step(untilNanos)) {
      invariants.check(this);
    }
  }
}
