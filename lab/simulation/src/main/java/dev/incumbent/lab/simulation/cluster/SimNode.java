package dev.incumbent.lab.simulation.cluster;

import dev.incumbent.core.codec.WireFormat;
import dev.incumbent.core.machine.StateView;
import dev.incumbent.core.node.HostAction;
import dev.incumbent.core.node.HostConfig;
import dev.incumbent.core.node.HostConfig.HostLimits;
import dev.incumbent.core.node.HostConfig.HostPorts;
import dev.incumbent.core.node.HostEvent;
import dev.incumbent.core.node.SessionHost;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.check.SilenceCheck;
import dev.incumbent.lab.simulation.runtime.Draw;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import dev.incumbent.session.NodeView;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One node of the coordinator: the production session host, obeyed as the cluster's node obeys it.
 */
public final class SimNode {
  private final SimWorld world;
  private final RaftGroup group;
  private final SimMachine machine;
  private final Draw draw;
  private final TreeMap<Long, SimStream> streams = new TreeMap<>();
  private final SimPeerLinks peers;
  private final Actions actions = new Actions();
  private final SilenceCheck silences = new SilenceCheck();
  private @Nullable SessionHost host;
  private long wakes;

  SimNode(SimWorld world, RaftGroup group, SimMachine machine) {
    this.world = world;
    this.group = group;
    this.machine = machine;
    draw = world.draw("node " + machine);
    peers = new SimPeerLinks(world, this);
  }

  public SimMachine machine() {
    return machine;
  }

  SimPeerLinks peers() {
    return peers;
  }

  String name() {
    return machine.toString();
  }

  public String address() {
    return machine + ":1";
  }

  /** Begins a life, with nothing but what is durable. */
  void start(StateView initial) {
    machine.start();
    HostPorts ports =
        new HostPorts(
            draw, machine.clock()::wallMillis, NoCounters.INSTANCE, this::view, SimBackups::pieces);
    HostConfig config =
        new HostConfig(name(), SimWorld.CLUSTER, WireFormat.VERSION, HostLimits.defaults());
    host = new SessionHost(config, ports, initial);
    List<HostEvent.Member> members =
        group.members().stream()
            .map(it -> new HostEvent.Member(it.node().name(), it.node().address()))
            .toList();
    tell(new HostEvent.Members(members));
  }

  /**
   * Dies.
   *
   * @param seen whether those at the other ends of its streams notice at once
   */
  void crash(boolean seen) {
    machine.crash();
    host = null;
    new ArrayList<>(streams.values()).forEach(stream -> stream.nodeDied(seen));
    streams.clear();
    peers.died(seen);
  }

  /** The host is told, now. */
  void tell(HostEvent told) {
    var unused = turn(told);
  }

  /** The same, and returns what the node did. */
  List<HostAction> turn(HostEvent told) {
    SessionHost running = host;
    if (running == null) {
      return List.of();
    }
    HostEvent event = world.tampering.nodeEvent(told);
    world.trace.line(machine, event.getClass().getName().hashCode(), () -> text(event));
    long now = world.tampering.nodeNanos(event, machine.clock().nanos());
    silences.told(this, told, machine.clock().nanos());
    List<HostAction> decided = world.tampering.nodeActions(event, running.on(event, now));
    world.director.turned(this, event, decided);
    decided.forEach(action -> action.match(actions));
    return decided;
  }

  /** Without the state, whose text is its place in memory. */
  private static String text(HostEvent event) {
    if (event instanceof HostEvent.EntryApplied applied) {
      return "EntryApplied[" + applied.applied() + "]";
    }
    return event instanceof HostEvent.StateInstalled ? "StateInstalled" : event.toString();
  }

  void opened(SimStream stream) {
    streams.put(stream.id(), stream);
    tell(new HostEvent.StreamOpened(stream.id(), SimCredentials.of(world, stream.process())));
  }

  void closed(SimStream stream, boolean byClient) {
    if (streams.remove(stream.id()) != null) {
      tell(new HostEvent.StreamClosed(stream.id(), byClient));
    }
  }

  boolean serves(SimStream stream) {
    return streams.containsKey(stream.id());
  }

  List<SimStream> streams() {
    return new ArrayList<>(streams.values());
  }

  private NodeView view() {
    return new NodeView(
        SimWorld.CLUSTER,
        name(),
        address(),
        NodeView.Role.FOLLOWER,
        false,
        false,
        0,
        "",
        0,
        0,
        0,
        OptionalLong.empty(),
        false,
        List.of(),
        new TreeMap<>());
  }

  private final class Actions implements HostAction.Cases {
    @Override
    public void submit(HostAction.Submit action) {
      silences.submitted(action.entry(), group.log().state());
      group.submit(SimNode.this, action.entry());
    }

    @Override
    public void send(HostAction.Send action) {
      SimStream stream = streams.get(action.stream());
      if (stream != null) {
        if (action.message() instanceof ServerMessage.Leader leader && leader.ready()) {
          world.judge.leaders().says(name(), leader.term());
        }
        stream.toClient(action.message());
      }
    }

    @Override
    public void closeStream(HostAction.CloseStream action) {
      SimStream stream = streams.get(action.stream());
      if (stream != null) {
        stream.closeByNode();
      }
    }

    @Override
    public void sendPeer(HostAction.SendPeer action) {
      peers.send(action.node(), action.message());
    }

    @Override
    public void wakeAt(HostAction.WakeAt action) {
      long asked = ++wakes;
      machine.at(
          machine.clock().realAt(action.nanos()),
          () -> {
            if (asked == wakes) {
              tell(new HostEvent.Woken());
            }
          });
    }

    @Override
    public void log(HostAction.Log action) {
      world.trace.line(machine, 1, action::message);
    }
  }
}
