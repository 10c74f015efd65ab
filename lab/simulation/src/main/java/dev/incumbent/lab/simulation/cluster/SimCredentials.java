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
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimStanding;
import dev.incumbent.lab.simulation.runtime.Agenda;
import dev.incumbent.lab.simulation.runtime.Draw;
import dev.incumbent.session.SessionId;
import java.util.List;
import java.util.Optional;

/**
 * S-13: in every tenth cluster, each process has an administrator's credential with its own name.
 * Throughout the faults, a stranger asks the nodes for what its credential does not permit. A node
 * must deny that in the same turn, and the other invariants must hold as usual.
 */
public final class SimCredentials {
  private static final Principal STRANGER =
      new Principal("stranger", List.of(Permission.lead("other"), Permission.operate("other")));

  private final SimWorld world;
  private final RaftGroup group;
  private final Draw draw;

  /** Negative, so that no client's stream has the same id. */
  private long stream;

  SimCredentials(SimWorld world, RaftGroup group) {
    this.world = world;
    this.group = group;
    draw = world.draw("stranger");
  }

  private static boolean areUsed(SimWorld world) {
    return world.scenario.shape().records().isEmpty() && world.scenario.seed() % 10 == 9;
  }

  /** The credential of the process on that machine. */
  public static Principal of(SimWorld world, String machine) {
    return areUsed(world)
        ? new Principal(machine, List.of(Permission.ADMIN))
        : Principal.UNAUTHENTICATED;
  }

  void begin() {
    if (areUsed(world)) {
      askLater();
    }
  }

  private void askLater() {
    world.agenda.after(
        draw.between(10, 500) * Agenda.MILLI,
        () -> {
          SimNode node = group.members().get(draw.index(group.members().size())).node();
          if (node.machine().runs()) {
            ask(node);
          }
          if (!world.calm) {
            askLater();
          }
        });
  }

  private void ask(SimNode node) {
    node.tell(new HostEvent.StreamOpened(--stream, STRANGER));
    var unused = send(node, new ClientMessage.Hello(WireFormat.VERSION, Optional.empty()));
    requireDenied(node, new ClientMessage.Read(1, new Query.Backup(), true));
    SessionId own = new SessionOwner(STRANGER.name()).newSession(draw);
    Operation pause = new Operation.Operate(SimStanding.election(0), new OperatorAct.Pause());
    requireDenied(node, new ClientMessage.Request(own, 1, 0, pause));
    Optional.ofNullable(world.processes.get(draw.index(world.processes.size())).client())
        .flatMap(SimClient::session)
        .ifPresent(it -> requireDenied(node, new ClientMessage.Attach(it, Long.MAX_VALUE, 0)));
    node.tell(new HostEvent.StreamClosed(stream, true));
    world.tally.count(Exercised.DENIAL);
  }

  private List<HostAction> send(SimNode node, ClientMessage message) {
    return node.turn(new HostEvent.Received(stream, message));
  }

  private void requireDenied(SimNode node, ClientMessage message) {
    if (send(node, message).stream().noneMatch(this::isDenial)) {
      throw new ViolationException("S-13", node.name() + " did not deny a stranger's " + message);
    }
  }

  private boolean isDenial(HostAction action) {
    if (!(action instanceof HostAction.Send send) || send.stream() != stream) {
      return false;
    }
    ServerMessage reply = send.message();
    return reply instanceof ServerMessage.Refused
        || (reply instanceof ServerMessage.ReadFailed read && read.failure().isPermissionDenied())
        || (reply instanceof ServerMessage.RequestRefused it && it.failure().isPermissionDenied());
  }
}
