package dev.incumbent.core.node;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.node.HostConfig.HostPorts;
import dev.incumbent.core.protocol.Answer;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import java.util.Iterator;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Streams the backups in progress, at most {@value #MAX_TRANSFERS} at a time. Each contains the
 * state as of its start, and is sent in chunks, pausing while its stream is congested.
 */
final class BackupStreams {
  static final int MAX_TRANSFERS = 2;

  private record Transfer(
      Iterator<Bytes> pieces, long index, boolean linearizable, OptionalLong ageMillis) {}

  private final HostState state;
  private final HostPorts ports;
  private final HostActionList actions;
  private final ClientStreamTable streams;
  private final TreeMap<StreamKey, Transfer> transfers = new TreeMap<>();

  BackupStreams(
      HostState state, HostPorts ports, HostActionList actions, ClientStreamTable streams) {
    this.state = state;
    this.ports = ports;
    this.actions = actions;
    this.streams = streams;
  }

  void begin(StreamKey key, boolean linearizable, OptionalLong ageMillis) {
    if (transfers.size() >= MAX_TRANSFERS) {
      actions.send(
          key.stream(),
          new ServerMessage.ReadFailed(
              key.id(),
              Failure.of(
                  FailureCode.UNAVAILABLE, MAX_TRANSFERS + " other backups are in progress")));
      return;
    }
    transfers.put(
        key,
        new Transfer(
            ports.backups().pieces(state.state()), state.state().index(), linearizable, ageMillis));
  }

  void streamGone(long stream) {
    transfers.subMap(StreamKey.firstOf(stream), true, StreamKey.lastOf(stream), true).clear();
  }

  /** Sends one chunk of each backup whose stream is not congested. */
  void settle() {
    if (transfers.isEmpty()) {
      return;
    }
    new TreeMap<>(transfers)
        .forEach((key, backup) -> {
          if (isFlowing(key)) {
            send(key, backup);
          }
        });
  }

  private void send(StreamKey key, Transfer backup) {
    Bytes piece = Bytes.EMPTY;
    if (backup.pieces().hasNext()) {
      piece = backup.pieces().next();
    } else {
      transfers.remove(key);
    }
    actions.send(
        key.stream(),
        new ServerMessage.ReadAnswer(
            key.id(),
            new Answer.Piece(piece),
            backup.index(),
            backup.linearizable(),
            backup.ageMillis()));
  }

  private boolean isFlowing(StreamKey key) {
    return streams.find(key.stream()).filter(stream -> !stream.congested()).isPresent();
  }

  /** The current time if a chunk can be sent, else empty. */
  OptionalLong next() {
    for (StreamKey key : transfers.keySet()) {
      if (isFlowing(key)) {
        return OptionalLong.of(state.now());
      }
    }
    return OptionalLong.empty();
  }
}
