package dev.incumbent.lab.simulation.client;

import dev.incumbent.core.access.SessionOwner;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.session.ClientAction;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.core.session.ClientProtocol;
import dev.incumbent.core.session.ClientSettings;
import dev.incumbent.core.session.ClockReading;
import dev.incumbent.lab.simulation.SimScenario;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.cluster.SimCredentials;
import dev.incumbent.lab.simulation.cluster.SimStream;
import dev.incumbent.lab.simulation.runtime.Draw;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import dev.incumbent.session.SessionId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** One life of an application process: the production client protocol, and what obeys it. */
public final class SimClient {
  private final SimWorld world;
  private final SimMachine machine;
  private final Draw draw;
  private final ClientProtocol protocol;
  private final SimClientActions actions;
  private final SimStanding standing;
  private final String name;
  private final SimWire wire;
  private long wakeAtReal = Long.MIN_VALUE;
  private long wakes;
  private Optional<SessionId> session = Optional.empty();

  SimClient(SimWorld world, SimMachine machine, int number, int life) {
    this.world = world;
    this.machine = machine;
    draw = world.draw("client " + machine + " " + life);
    name = machine + "#" + life;
    wire = world.coordinator.wire(this, number * 1_000L + life);
    standing = new SimStanding(world, this, number, life);
    actions = new SimClientActions(world, this, standing);
    protocol = new ClientProtocol(settings(), draw, machine.clock().read());
  }

  private ClientSettings settings() {
    SimScenario.Shape shape = world.scenario.shape();
    SessionOwner owner = new SessionOwner(SimCredentials.of(world, machine.toString()).name());
    return new ClientSettings(
            shape.timings(),
            machine.toString(),
            world.coordinator.addresses(),
            OptionalLong.of(3 * shape.timings().ttl().toNanos()),
            OptionalLong.of(ClientSettings.defaultMaxWallGainMillis(shape.timings())),
            shape.records().isEmpty())
        .withOwner(() -> owner);
  }

  public SimMachine machine() {
    return machine;
  }

  public Draw draw() {
    return draw;
  }

  public SimStanding standing() {
    return standing;
  }

  void start(SimStanding.Role role) {
    tell(new ClientEvent.Started());
    standing.begin(role);
  }

  void died(boolean seen) {
    wire.died(seen);
    standing.died();
    world.judge.callbacks().died(this);
  }

  public void close() {
    standing.close();
    tell(new ClientEvent.Close());
  }

  /** One turn of the protocol, now or when the machine goes on. */
  public void tell(ClientEvent event) {
    machine.after(0, () -> turn(event));
  }

  private void turn(ClientEvent event) {
    world.trace.line(machine, event.getClass().getName().hashCode(), event::toString);
    ClockReading now = machine.clock().read();
    List<ClientAction> decided = world.tampering.clientActions(protocol.on(event, now));
    world.director.turned(this, event, decided);
    decided.forEach(action -> action.match(actions));
    planWake();
  }

  private void planWake() {
    OptionalLong wakeAt = protocol.wakeAtNanos();
    if (wakeAt.isEmpty()) {
      return;
    }
    long real = Math.max(machine.clock().realAt(wakeAt.getAsLong()), world.agenda.now());
    if (real != wakeAtReal) {
      wakeAtReal = real;
      long asked = ++wakes;
      machine.at(
          real,
          () -> {
            if (asked == wakes) {
              wakeAtReal = Long.MIN_VALUE;
              turn(new ClientEvent.Woken());
            }
          });
    }
  }

  public void received(long connection, ServerMessage message) {
    for (ServerMessage one : world.tampering.received(message)) {
      if (wire.serves(connection)) {
        turn(new ClientEvent.Received(connection, one));
      }
    }
  }

  public SimWire wire() {
    return wire;
  }

  /** The session that it speaks of to the coordinator. */
  public Optional<SessionId> session() {
    return session;
  }

  void send(ClientAction.Send action) {
    if (action.message() instanceof ClientMessage.Renew renew) {
      session = Optional.of(renew.session());
    } else if (action.message() instanceof ClientMessage.Open open) {
      session = Optional.of(open.session());
    } else if (action.message() instanceof ClientMessage.Request request) {
      standing.calls().sent(request);
    }
    wire.send(action.connection(), action.message());
  }

  public List<SimStream> streams() {
    return wire.streams();
  }

  @Override
  public String toString() {
    return name;
  }
}
