package dev.incumbent.lab.simulation.client;

import dev.incumbent.lab.simulation.SimCoordinator;
import dev.incumbent.lab.simulation.SimEnvironment;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An application process, across its crashes and restarts. Each start creates a new client. */
public final class SimProcess {
  private final SimEnvironment environment;
  private final SimCoordinator coordinator;
  private final Function<SimClient, SimWorkload> newWorkload;
  private final SimClient.Listener listener;
  private final int number;
  private final SimMachine machine;
  private @Nullable SimClient client;
  private int incarnations;

  public SimProcess(
      SimEnvironment environment,
      SimCoordinator coordinator,
      Function<SimClient, SimWorkload> newWorkload,
      SimClient.Listener listener,
      int number,
      SimMachine machine) {
    this.environment = environment;
    this.coordinator = coordinator;
    this.newWorkload = newWorkload;
    this.listener = listener;
    this.number = number;
    this.machine = machine;
  }

  public SimMachine machine() {
    return machine;
  }

  public @Nullable SimClient client() {
    return client;
  }

  public void start() {
    start(SimApplication.Role.CANDIDATE);
  }

  public void start(SimApplication.Role role) {
    machine.start();
    incarnations++;
    SimClient started =
        new SimClient(
            environment,
            coordinator,
            it -> coordinator.newTransport(it, number * 1_000L + incarnations),
            newWorkload,
            listener,
            machine,
            number,
            incarnations);
    client = started;
    started.start(role);
  }

  public void crash(boolean peersNotice) {
    SimClient crashed = client;
    client = null;
    machine.crash();
    if (crashed != null) {
      crashed.onCrash(peersNotice);
    }
  }
}
