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
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.check.ViolationException;
import dev.incumbent.lab.simulation.client.SimApplication;
import dev.incumbent.lab.simulation.client.SimClient;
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
public final class SimCredentials {
  private static final Principal STRANGER =
      new Principal("stranger", List.of(Permission.lead("other"), Permission.operate("other")));

  private final SimWorld world;
  private final RaftGroup group;
  private final SeededRandom random;

  /** Negative, so that no client's stream has the same id. */
  private long streamId;

  SimCredentials(SimWorld world, RaftGroup group) {
    this.world = world;
    this.group = group;
    random = world.random("stranger");
  }

  private static boolean areUsed(SimWorld world) {
    return world.scenario.shape().store().isEmpty() && world.scenario.seed() % 10 == 9;
  }

  /** The credential of the process on that machine. */
  public static Principal of(SimWorld world, String machine) {
    return areUsed(world)
        ? new Principal(machine, List.of(Permission.ADMIN))
        : Principal.UNAUTHENTICATED;
  }

  void start() {
    if (areUsed(world)) {
      scheduleProbe();
    }
  }

  private void scheduleProbe() {
    world.scheduler.after(
        random.between(10, 500) * Scheduler.MILLI,
        () -> {
          SimNode node = group.members().get(random.index(group.members().size())).node();
          if (node.machine().isRunning()) {
            probe(node);
          }
          if (!world.faultFree) {
            scheduleProbe();
          }
        });
  }

  private void probe(SimNode node) {
    node.deliver(new HostEvent.StreamOpened(--streamId, STRANGER));
    var unused = send(node, new ClientMessage.Hello(WireFormat.VERSION, Optional.empty()));
    requireDenied(node, new ClientMessage.Read(1, new Query.Backup(), true));
    SessionId ownSession = new SessionOwner(STRANGER.name()).newSession(random);
    Operation pause =
        new Operation.Operate(SimApplication.electionName(0), new OperatorAct.Pause());
    requireDenied(node, new ClientMessage.Request(ownSession, 1, 0, pause));
    Optional.ofNullable(world.processes.get(random.index(world.processes.size())).client())
        .flatMap(SimClient::session)
        .ifPresent(it -> requireDenied(node, new ClientMessage.Attach(it, Long.MAX_VALUE, 0)));
    node.deliver(new HostEvent.StreamClosed(streamId, true));
    world.tally.count(Exercised.DENIAL);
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
