package dev.incumbent.lab.simulation.fault;

import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.client.SimApplication;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimProcess;
import dev.incumbent.lab.simulation.runtime.Scheduler;

/** The operator actions of a fault schedule, each sent through the client of some process. */
final class SimOperator {
  private static final int RESUME_RETRIES = 8;

  /**
   * One floor in this many is so high that it would exhaust the tokens permanently. The coordinator
   * must reject it, or the election never has a leader again.
   */
  private static final int MISTYPED_FLOOR_ONE_IN = 4;

  private final SimWorld world;

  SimOperator(SimWorld world) {
    this.world = world;
  }

  void perform(SimProcess process, SimFault fault) {
    SimClient client = process.client();
    if (client == null) {
      return;
    }
    int index = fault.detail() % world.scenario.shape().elections();
    ElectionName election = SimApplication.electionName(index);
    switch (fault.kind()) {
      case REVOKE -> revoke(client, election);
      case OPERATOR_PAUSE -> pause(client, election, fault);
      case RAISE_FLOOR -> raiseFloor(client, election, fault);
      case HANDOVER -> handOver(client, election, fault);
      default -> leave(client);
    }
  }

  private void operate(SimClient client, ElectionName election, OperatorAct act) {
    client.application().calls().change(client, new Operation.Operate(election, act));
  }

  private void revoke(SimClient client, ElectionName election) {
    world
        .coordinator
        .election(election)
        .flatMap(view -> view.holder())
        .ifPresent(holder -> {
          world.tally.count(Exercised.REVOKE);
          client
              .application()
              .calls()
              .change(client, new Operation.Revoke(election, holder.token()));
        });
  }

  private void pause(SimClient client, ElectionName election, SimFault fault) {
    world.tally.count(Exercised.OPERATOR_PAUSE);
    operate(client, election, new OperatorAct.Pause());
    client
        .machine()
        .after(
            fault.millis() * Scheduler.MILLI,
            () -> operate(client, election, new OperatorAct.Resume()));
  }

  private void raiseFloor(SimClient client, ElectionName election, SimFault fault) {
    world.tally.count(Exercised.RAISE_FLOOR);
    boolean mistyped = fault.detail() % MISTYPED_FLOOR_ONE_IN == 0;
    long floor =
        mistyped
            ? FencingToken.MAX_VALUE - 1
            : world.coordinator.lastToken(election) + fault.detail() + 1;
    operate(client, election, new OperatorAct.RaiseFloor(floor));
  }

  private void handOver(SimClient client, ElectionName election, SimFault fault) {
    int successorNumber = 1 + fault.detail() / 2 % world.processes.size();
    CandidateName successor = world.scenario.candidate(successorNumber);
    world.tally.count(Exercised.HANDOVER);
    if (fault.detail() % 2 == 0) {
      client
          .application()
          .calls()
          .change(client, new Operation.RequestHandover(election, successor));
      return;
    }
    long call = client.application().calls().nextCallId();
    client
        .application()
        .candidacies()
        .keySet()
        .forEach(id -> client.deliver(new ClientEvent.HandOver(call, id, successor)));
  }

  private void leave(SimClient client) {
    if (!client.application().candidacies().isEmpty()) {
      world.tally.count(Exercised.LEAVE);
      client.deliver(new ClientEvent.Leave(client.application().candidacies().firstKey()));
    }
  }

  /**
   * Resumes every paused election, and retries each second for a while. A request fails immediately
   * while there is no quorum yet (S-10), and has an unknown outcome if its session has ended.
   */
  void resumeAll() {
    resumeOnce();
    for (int second = 1; second <= RESUME_RETRIES; second++) {
      world.scheduler.after(
          second * 1_000L * Scheduler.MILLI,
          () -> {
            if (anyIsPaused()) {
              resumeOnce();
            }
          });
    }
  }

  private boolean anyIsPaused() {
    for (int i = 0; i < world.scenario.shape().elections(); i++) {
      if (isPaused(SimApplication.electionName(i))) {
        return true;
      }
    }
    return false;
  }

  private boolean isPaused(ElectionName election) {
    return world.coordinator.election(election).filter(it -> it.conditions().paused()).isPresent();
  }

  /** Every process sends the request, because any one of them may be disconnected. */
  private void resumeOnce() {
    for (SimProcess process : world.processes) {
      SimClient client = process.client();
      for (int i = 0; client != null && i < world.scenario.shape().elections(); i++) {
        operate(client, SimApplication.electionName(i), new OperatorAct.Resume());
      }
    }
  }
}
