package dev.incumbent.lab.simulation.store;

import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.records.RecordCoordinator;
import dev.incumbent.core.records.StoreAction;
import dev.incumbent.core.records.StoreEvent;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.core.session.ClockReading;
import dev.incumbent.election.ElectionName;
import dev.incumbent.lab.simulation.SimScenario;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.check.AnswerCheck;
import dev.incumbent.lab.simulation.check.ViolationException;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimWire;
import dev.incumbent.lab.simulation.runtime.Draw;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import dev.incumbent.store.StoreCapabilities;
import dev.incumbent.store.StoredRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A process' own node of a coordinator over records: the production host, obeyed as the real
 * client's thread obeys it. Nothing can cut the client from it; they live and die together.
 */
public final class PrivateNode implements SimWire {
  /** What the host was shown of a record. */
  private record Shown(long version, long largestToken) {}

  /** What a call is about; with what it writes, if it does. */
  private record About(ElectionName election, Optional<StoredRecord> written) {}

  private final SimWorld world;
  private final SimRecords records;
  private final SimClient client;
  private final SimMachine machine;
  private final RecordCoordinator host;
  private final SimRecordCalls calls;
  private final Hands hands = new Hands();
  private final AnswerCheck answers;
  private final TreeSet<Long> connections = new TreeSet<>();
  private final TreeMap<ElectionName, Shown> shown = new TreeMap<>();
  private final TreeMap<Long, About> about = new TreeMap<>();
  private static final int MOST_TURNS_AT_ONCE = 1_000;
  private long wakeAtReal = Long.MIN_VALUE;
  private long turnsAt;
  private int turnsAtOnce;
  private long wakes;

  PrivateNode(SimWorld world, SimRecords records, SimClient client) {
    this.world = world;
    this.records = records;
    this.client = client;
    machine = client.machine();
    answers = new AnswerCheck(world.tally);
    calls = new SimRecordCalls(world, records, machine, this::tell);
    SimScenario.RecordShape shape = world.scenario.shape().records().orElseThrow();
    StoreCapabilities capabilities =
        new StoreCapabilities(
            shape.pushes(),
            Duration.ofMillis(shape.pollMillis()),
            Duration.ofMillis(500),
            StoreCapabilities.DEFAULT_BODY_BYTES,
            shape.staleReads());
    Draw draw = world.draw("private node of " + client);
    Duration callTimeout = world.scenario.shape().timings().ttl().dividedBy(4);
    host =
        new RecordCoordinator("records", capabilities, callTimeout, draw, machine.clock().read());
  }

  public SimClient client() {
    return client;
  }

  public AnswerCheck answers() {
    return answers;
  }

  /** Whether the host was shown that version of a record last. */
  public boolean wasShown(ElectionName name, long version) {
    Shown last = shown.get(name);
    return last != null && last.version() == version;
  }

  /** Whether the host was shown a record, or that there is none, at any time. */
  public boolean wasShown(ElectionName name) {
    return shown.containsKey(name);
  }

  private void show(@Nullable About call, Optional<StoredRecord> record) {
    if (call != null) {
      ElectionName name = call.election();
      long version = record.map(StoredRecord::version).orElse(0L);
      long token = Math.max(record.map(StoredRecord::token).orElse(0L), seenToken(name));
      shown.put(name, new Shown(version, token));
    }
  }

  private long seenToken(ElectionName name) {
    Shown last = shown.get(name);
    return last == null ? 0 : last.largestToken();
  }

  @Override
  public void connect(long connection, String address) {
    connections.add(connection);
  }

  @Override
  public void disconnect(long connection) {
    if (connections.remove(connection)) {
      tell(new StoreEvent.Disconnected(connection));
    }
  }

  @Override
  public void send(long connection, ClientMessage message) {
    if (message instanceof ClientMessage.Request request) {
      answers.asks(request);
    } else if (message instanceof ClientMessage.Read read) {
      world.judge.views().asked(this, read);
    }
    tell(new StoreEvent.Received(connection, message));
  }

  @Override
  public boolean serves(long connection) {
    return connections.contains(connection);
  }

  @Override
  public void died(boolean seen) {
    calls.died();
  }

  /** One turn of the host, now or when the machine goes on. */
  private void tell(StoreEvent event) {
    machine.after(0, () -> turn(event));
  }

  private void turn(StoreEvent told) {
    StoreEvent event = world.tampering.storeEvent(told);
    world.trace.line(machine, event.getClass().getName().hashCode(), event::toString);
    mustNotSpin();
    noteWhatItShows(event);
    ClockReading now = world.tampering.storeReading(event, machine.clock().read());
    List<StoreAction> decided = world.tampering.storeActions(event, host.on(event, now));
    decided.forEach(action -> action.match(hands));
    planWake();
  }

  /** I12: it never asks to be woken again and again while nothing happens. */
  private void mustNotSpin() {
    turnsAtOnce = turnsAt == world.agenda.now() ? turnsAtOnce + 1 : 0;
    turnsAt = world.agenda.now();
    if (turnsAtOnce > MOST_TURNS_AT_ONCE) {
      throw new ViolationException("I12", this + " spins");
    }
  }

  private void noteWhatItShows(StoreEvent event) {
    if (event instanceof StoreEvent.Read read) {
      show(about.remove(read.call()), read.stored());
    } else if (event instanceof StoreEvent.WasSet set) {
      About write = about.remove(set.call());
      if (set.done()) {
        show(write, write == null ? Optional.empty() : write.written());
      }
    }
  }

  private void planWake() {
    OptionalLong wakeAt = host.wakeAtNanos();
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
              turn(new StoreEvent.Woken());
            }
          });
    }
  }

  @Override
  public String toString() {
    return "the node of " + client;
  }

  private final class Hands implements StoreAction.Cases {
    @Override
    public void send(StoreAction.Send action) {
      ServerMessage message = action.message();
      if (message instanceof ServerMessage.Response response) {
        answers.answers(response);
      } else if (message instanceof ServerMessage.RequestRefused refused) {
        answers.refuses(refused);
      } else if (message instanceof ServerMessage.ReadAnswer answer) {
        world.judge.views().answered(PrivateNode.this, answer);
      }
      machine.after(0, () -> client.received(action.connection(), message));
    }

    /** A real store may answer this from memory. */
    @Override
    public void identify(StoreAction.Identify action) {
      tell(new StoreEvent.Identified(action.call(), SimWorld.CLUSTER));
    }

    @Override
    public void read(StoreAction.Read action) {
      long call = action.call();
      ElectionName name = action.election();
      about.put(call, new About(name, Optional.empty()));
      calls.begin(
          new SimRecordCalls.Call(
              call,
              false,
              () -> new StoreEvent.Read(call, records.readAny(name), Optional.of(records.server())),
              () ->
                  new StoreEvent.Read(
                      call, records.readStale(name), Optional.of(records.server()))));
    }

    @Override
    public void compareAndSet(StoreAction.CompareAndSet action) {
      long call = action.call();
      ElectionName name = action.election();
      about.put(call, new About(name, Optional.of(action.next())));
      SimRecords.Write write =
          new SimRecords.Write(
              name,
              action.ifVersion(),
              action.next(),
              action.server(),
              PrivateNode.this,
              seenToken(name));
      Supplier<StoreEvent> done = () -> new StoreEvent.WasSet(call, records.set(write));
      calls.begin(new SimRecordCalls.Call(call, true, done, done));
    }

    @Override
    public void list(StoreAction.ListNames action) {
      Supplier<StoreEvent> done =
          () ->
              new StoreEvent.Listed(
                  action.call(), records.list(action.prefix(), action.after(), action.limit()));
      calls.begin(new SimRecordCalls.Call(action.call(), false, done, done));
    }

    /** The simulated store has no liveness locks. */
    @Override
    public void probeLocks(StoreAction.ProbeLocks action) {
      tell(new StoreEvent.LocksProbed(action.call(), Optional.empty()));
    }

    @Override
    public void reportDenial(StoreAction.ReportDenial action) {
      client.tell(new ClientEvent.Denied(action.cause()));
    }

    @Override
    public void log(StoreAction.Log action) {
      world.trace.line(machine, 5, action::message);
    }
  }
}
