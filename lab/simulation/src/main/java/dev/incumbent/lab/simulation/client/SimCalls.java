package dev.incumbent.lab.simulation.client;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Answer;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.session.ClientAction;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.error.Failure;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimEnvironment;
import dev.incumbent.lab.simulation.check.KeyValueCheck;
import dev.incumbent.lab.simulation.cluster.SimBackups;
import java.io.ByteArrayOutputStream;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A process's pending changes and reads. It reports those of keys, and their results, to the
 * invariant checks.
 */
public final class SimCalls {
  private record PendingWrite(KeyValueCheck.Write tracked, Consumer<OperationResult> callback) {}

  private record PendingRead(
      Optional<KeyValueCheck.Read> tracked,
      int era,
      Consumer<Optional<ServerMessage.ReadAnswer>> callback) {}

  private final SimEnvironment environment;
  private final TreeMap<Long, PendingWrite> writes = new TreeMap<>();
  private final TreeMap<Long, PendingRead> reads = new TreeMap<>();
  private final TreeMap<Long, Consumer<OperationResult>> changes = new TreeMap<>();
  private final TreeMap<Long, ByteArrayOutputStream> backups = new TreeMap<>();
  private long lastCallId;

  SimCalls(SimEnvironment environment) {
    this.environment = environment;
  }

  public long nextCallId() {
    return ++lastCallId;
  }

  public void change(SimClient client, Operation operation) {
    change(client, operation, _ -> {});
  }

  /** Requests a change, and passes the result to {@code callback}. */
  public void change(SimClient client, Operation operation, Consumer<OperationResult> callback) {
    long call = nextCallId();
    changes.put(call, callback);
    client.deliver(new ClientEvent.Change(call, operation));
  }

  public boolean hasPendingChange() {
    return !changes.isEmpty();
  }

  /** Writes or deletes a key, and passes the result to {@code callback}. */
  public void write(
      SimClient client, Operation operation, String key, Consumer<OperationResult> callback) {
    long call = nextCallId();
    writes.put(
        call,
        new PendingWrite(environment.invariants.keyValues().startWrite(operation, key), callback));
    client.deliver(new ClientEvent.Change(call, operation));
  }

  /** Sends a read, and passes the answer to {@code callback}; empty if the read failed. */
  public void read(
      SimClient client,
      ClientEvent.Ask ask,
      Consumer<Optional<ServerMessage.ReadAnswer>> callback) {
    Optional<KeyValueCheck.Read> tracked =
        ask.query() instanceof Query.Key key
            ? Optional.of(environment.invariants.keyValues().startRead(key.key(), ask.stale()))
            : Optional.empty();
    reads.put(
        ask.call(), new PendingRead(tracked, environment.invariants.keyValues().era(), callback));
    client.deliver(ask);
  }

  /** Records a sent request by session and sequence number, which identify it in the log. */
  void onSent(ClientMessage.Request request) {
    for (PendingWrite write : writes.values()) {
      if (write.tracked.isFor(request.operation())) {
        environment
            .invariants
            .keyValues()
            .onSent(write.tracked, request.session(), request.sequence());
      }
    }
  }

  void onAnswer(long call, OperationResult result) {
    Consumer<OperationResult> changed = changes.remove(call);
    if (changed != null) {
      changed.accept(result);
    }
    PendingWrite write = writes.remove(call);
    if (write != null) {
      environment.invariants.keyValues().onReply(write.tracked, result);
      write.callback.accept(result);
    }
  }

  void onPiece(ClientAction.ReadPiece piece) {
    if (piece.offset() == 0) {
      backups.put(piece.call(), new ByteArrayOutputStream());
    }
    Objects.requireNonNull(backups.get(piece.call())).writeBytes(piece.bytes().toArray());
  }

  void onAnswer(long call, ServerMessage.ReadAnswer answer) {
    ByteArrayOutputStream pieces = backups.remove(call);
    PendingRead read = reads.remove(call);
    if (read != null) {
      read.tracked.ifPresent(it -> environment.invariants.keyValues().onReply(it, answer));
      if (answer.answer() instanceof Answer.Piece) {
        Bytes backup = pieces == null ? Bytes.EMPTY : Bytes.copyOf(pieces.toByteArray());
        environment.tally.count(Exercised.BACKUP);
        environment.invariants.keyValues().checkBackup(SimBackups.read(backup), read.era);
      }
      read.callback.accept(Optional.of(answer));
    }
  }

  void onFailure(long call, Failure failure) {
    onAnswer(call, new OperationResult.Failed(failure));
    backups.remove(call);
    PendingRead read = reads.remove(call);
    if (read != null) {
      read.callback.accept(Optional.empty());
    }
  }
}
