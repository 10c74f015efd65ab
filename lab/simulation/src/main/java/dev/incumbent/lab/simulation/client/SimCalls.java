package dev.incumbent.lab.simulation.client;

import dev.incumbent.core.protocol.Answer;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.error.Failure;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.check.SimStoreCheck;
import dev.incumbent.lab.simulation.cluster.SimBackups;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** A process' changes and reads that are under way, and what became of them. */
public final class SimCalls {
  private record OpenWrite(SimStoreCheck.Write asked, Consumer<OperationResult> then) {}

  private record OpenRead(
      Optional<SimStoreCheck.Read> asked,
      int era,
      Consumer<Optional<ServerMessage.ReadAnswer>> then) {}

  private final SimWorld world;
  private final TreeMap<Long, OpenWrite> writes = new TreeMap<>();
  private final TreeMap<Long, OpenRead> reads = new TreeMap<>();
  private final TreeSet<Long> changes = new TreeSet<>();
  private long last;

  SimCalls(SimWorld world) {
    this.world = world;
  }

  public long next() {
    return ++last;
  }

  public void change(SimClient client, Operation operation) {
    long call = next();
    changes.add(call);
    client.tell(new ClientEvent.Change(call, operation));
  }

  public boolean hasOpenChange() {
    return !changes.isEmpty();
  }

  /** A write of a key, or a deletion; {@code then} is told what became of it. */
  public void write(
      SimClient client, Operation operation, String key, Consumer<OperationResult> then) {
    long call = next();
    writes.put(call, new OpenWrite(world.judge.store().asks(operation, key), then));
    client.tell(new ClientEvent.Change(call, operation));
  }

  /** A read; {@code then} is told the answer, or nothing if it failed. */
  public void read(
      SimClient client, ClientEvent.Ask ask, Consumer<Optional<ServerMessage.ReadAnswer>> then) {
    Optional<SimStoreCheck.Read> asked =
        ask.query() instanceof Query.Key key
            ? Optional.of(world.judge.store().reads(key.key(), ask.stale()))
            : Optional.empty();
    reads.put(ask.call(), new OpenRead(asked, world.judge.store().era(), then));
    client.tell(ask);
  }

  /** A request leaves: under its number in its session it takes effect, if it does. */
  void sent(ClientMessage.Request request) {
    for (OpenWrite one : writes.values()) {
      if (one.asked.isOf(request.operation())) {
        world.judge.store().sent(one.asked, request.session(), request.sequence());
      }
    }
  }

  void answered(long call, OperationResult result) {
    changes.remove(call);
    OpenWrite write = writes.remove(call);
    if (write != null) {
      world.judge.store().answered(write.asked, result);
      write.then.accept(result);
    }
  }

  void answered(long call, ServerMessage.ReadAnswer answer) {
    OpenRead read = reads.remove(call);
    if (read != null) {
      read.asked.ifPresent(it -> world.judge.store().answered(it, answer));
      if (answer.answer() instanceof Answer.Piece piece) {
        world.tally.count(Exercised.BACKUP);
        world.judge.store().backedUp(SimBackups.read(piece.bytes()), read.era);
      }
      read.then.accept(Optional.of(answer));
    }
  }

  void failed(long call, Failure failure) {
    answered(call, new OperationResult.Failed(failure));
    OpenRead read = reads.remove(call);
    if (read != null) {
      read.then.accept(Optional.empty());
    }
  }
}
