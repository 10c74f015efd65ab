package dev.incumbent.lab.simulation;

import dev.incumbent.lab.simulation.check.SimJudge;
import dev.incumbent.lab.simulation.client.SimReplica;
import dev.incumbent.lab.simulation.cluster.SimCluster;
import dev.incumbent.lab.simulation.runtime.Agenda;
import dev.incumbent.lab.simulation.runtime.Draw;
import dev.incumbent.lab.simulation.runtime.SimClock;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import dev.incumbent.lab.simulation.runtime.SimNetwork;
import dev.incumbent.lab.simulation.runtime.Trace;
import dev.incumbent.lab.simulation.store.SimRecords;
import dev.incumbent.lab.simulation.workload.SimStorage;
import java.util.ArrayList;
import java.util.List;

/** What all parts of one simulated world share: time, network, randomness, trace and judge. */
public final class SimWorld {
  public static final String CLUSTER = "00000000000000000000000000000001";

  public final SimScenario scenario;
  public final Tampering tampering;
  public final Director director;
  public final Agenda agenda = new Agenda();
  public final Trace trace;
  public final Tally tally = new Tally();
  public final SimNetwork network;
  public final SimJudge judge;
  public final SimCoordinator coordinator;
  public final SimStorage storage;

  /** Nothing goes wrong any more, and work returns only when told to. */
  public boolean calm;

  public final List<SimReplica> processes = new ArrayList<>();

  SimWorld(SimScenario scenario, Tampering tampering, boolean fullTrace) {
    this(scenario, tampering, Director.NONE, fullTrace);
  }

  public SimWorld(SimScenario scenario, Tampering tampering, Director director, boolean fullTrace) {
    this.scenario = scenario;
    this.tampering = tampering;
    this.director = director;
    trace = new Trace(agenda, fullTrace);
    SimScenario.Shape shape = scenario.shape();
    int machines = shape.coordinatorMachines();
    network = new SimNetwork(agenda, draw("network"), machines + shape.processes() + 1);
    judge = new SimJudge(agenda, shape);
    coordinator = shape.records().isPresent() ? new SimRecords(this) : new SimCluster(this);
    storage = new SimStorage(this, machine(machines + shape.processes(), "storage"));
    for (int i = 0; i < shape.processes(); i++) {
      processes.add(new SimReplica(this, i, machine(machines + i, "p" + (i + 1))));
    }
  }

  public Draw draw(String label) {
    return director.draw(scenario.seed(), label);
  }

  /** A machine with clocks of its own. */
  public SimMachine machine(int number, String name) {
    Draw draw = draw("clock " + name);
    long ppm = scenario.shape().withinRateBound() ? draw.between(-4_900, 4_900) : wild(draw);
    long origin = draw.between(-1L << 60, 1L << 60);
    SimClock clock = new SimClock(agenda, origin, ppm, draw.between(-100_000_000, 100_000_000));
    return new SimMachine(number, name, agenda, clock);
  }

  private static long wild(Draw draw) {
    return draw.between(-300_000, 300_000);
  }

  /** Everything starts. */
  public void begin() {
    storage.machine().start();
    coordinator.begin();
    processes.forEach(SimReplica::start);
  }

  /** Lets the time pass; the invariants hold after every event. */
  public void run(long untilNanos) {
    while (agenda.step(untilNanos)) {
      judge.check(this);
    }
  }
}
