package dev.incumbent.lab.simulation.cluster;

import dev.incumbent.core.access.Permission;
import dev.incumbent.core.access.Principal;
import dev.incumbent.core.access.SessionOwner;
import dev.incumbent.core.codec.WireFormat;
import dev.incumbent.core.node.HostAction;
import dev.incumbent.core.node.HostEvent;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimEnvironment;
import dev.incumbent.lab.simulation.check.ViolationException;
import dev.incumbent.lab.simulation.client.SimApplication;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimProcess;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import dev.incumbent.session.SessionId;
import java.util.List;
import java.util.Optional;

/**
 * Checks S-13. In every tenth cluster, each process has an administrator's credential in its own
 * name. Throughout the faults, a stranger sends the nodes requests that its credential does not
 * permit. A node must deny each in the same step, and the other invariants must hold as usual.
 */
final class SimCredentials {
  private static final Principal STRANGER =
      new Principal("stranger", List.of(Permission.lead("other"), Permission.operate("other")));

  private final SimEnvironment environment;
  private final List<SimProcess> processes;
  private final RaftGroup group;
  private final SeededRandom random;

  /** Negative, so that no client's stream has the same id. */
  private long streamId;

  SimCredentials(SimEnvironment environment, RaftGroup group, List<SimProcess> processes) {
    this.environment = environment;
    this.processes = processes;
    this.group = group;
    random = environment.random("stranger");
  }

  void start() {
    if (environment.scenario.usesCredentials()) {
      scheduleProbe();
    }
  }

  private void scheduleProbe() {
    environment.scheduler.after(
        random.between(10, 500) * Scheduler.MILLI,
        () -> {
          SimNode node = group.members().get(random.index(group.members().size())).node();
          if (node.machine().isRunning()) {
            probe(node);
          }
          if (!environment.faultFree) {
            scheduleProbe();
          }
        });
  }

  private void probe(SimNode node) {
    node.deliver(new HostEvent.StreamOpened(--streamId, STRANGER));
    var _ = send(node, new ClientMessage.Hello(WireFormat.VERSION, Optional.empty()));
    requireDenied(node, new ClientMessage.Read(1, new Query.Backup(), true));
    SessionId ownSession = new SessionOwner(STRANGER.name()).newSession(random);
    Operation pause =
        new Operation.Operate(SimApplication.electionName(0), new OperatorAct.Pause());
    requireDenied(node, new ClientMessage.Request(ownSession, 1, 0, pause));
    Optional.ofNullable(processes.get(random.index(processes.size())).client())
        .flatMap(SimClient::session)
        .ifPresent(it -> requireDenied(node, new ClientMessage.Attach(it, Long.MAX_VALUE, 0)));
    node.deliver(new HostEvent.StreamClosed(streamId, true));
    environment.tally.count(Exercised.DENIAL);
  }

  private List<HostAction> send(SimNode node, ClientMessage message) {
    return node.handle(new HostEvent.Received(streamId, message));
  }

  private void requireDenied(SimNode node, ClientMessage message) {
    if (send(node, message).stream().noneMatch(this::isDenial)) {
      throw new ViolationException("S-13", node.name() + " did not deny a stranger's " + message);
    }
  }

  private boolean isDenial(HostAction action) {
    if (!(action instanceof HostAction.Send send) || send.stream() != streamId) {
      return false;
    }
    ServerMessage reply = send.message();
    return reply instanceof ServerMessage.Refused
        || (reply instanceof ServerMessage.ReadFailed read && read.failure().isPermissionDenied())
        || (reply instanceof ServerMessage.RequestRefused it && it.failure().isPermissionDenied());
  }
}
