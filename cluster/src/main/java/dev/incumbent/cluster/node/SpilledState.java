package dev.incumbent.cluster.node;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.machine.Backup;
import dev.incumbent.core.machine.CoordinatorState;
import dev.incumbent.core.machine.CoordinatorStateMachine;
import dev.incumbent.core.machine.StateConfig;
import dev.incumbent.core.protocol.Answer;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.LogEntry;
import dev.incumbent.core.protocol.Operation;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * A replicated state whose values are in a scratch file, because a full store is as large as a
 * command's heap. The state has each value's position and length in its place.
 *
 * <p>Whether a write exceeds the store's limit depends on the value that it replaces. So the keys
 * that an entry changes have their real values while it is applied.
 *
 * <p>Bounds: the file has the values of one snapshot and of the entries after it.
 *
 * <p>Not thread-safe. An error of the scratch file is an {@link UncheckedIOException}.
 */
final class SpilledState {
  private final CoordinatorStateMachine machine;
  private final SeekableByteChannel scratch;

  /** Reads a state, and keeps what {@code values} returns in place of each value. */
  interface Source {
    CoordinatorState read(UnaryOperator<Bytes> values) throws IOException;
  }

  SpilledState(StateConfig config, SeekableByteChannel scratch) {
    this.machine = new CoordinatorStateMachine(config);
    this.scratch = scratch;
  }

  /** Replaces the whole state. */
  void restore(Source source) throws IOException {
    scratch.truncate(0);
    machine.restore(source.read(this::store));
  }

  long index() {
    return machine.state().index();
  }

  void apply(long term, long index, LogEntry entry) {
    record Loaded(Bytes placeholder, Bytes value) {}
    Set<String> keys = changedKeys(entry);
    Map<String, Loaded> before = new HashMap<>();
    for (String key : keys) {
      value(key)
          .ifPresent(placeholder -> before.put(key, new Loaded(placeholder, load(placeholder))));
    }
    before.forEach((key, loaded) -> swap(key, loaded.value()));
    var _ = machine.apply(term, index, entry);
    for (String key : keys) {
      Loaded old = before.get(key);
      value(key)
          .map(now -> old != null && old.value().equals(now) ? old.placeholder() : store(now))
          .ifPresent(placeholder -> swap(key, placeholder));
    }
  }

  void writeBackup(Backup.Origin origin, OutputStream out) throws IOException {
    machine.state().writeBackup(origin, out, this::load);
  }

  private static Set<String> changedKeys(LogEntry entry) {
    Set<String> keys = new TreeSet<>();
    for (Command command : entry.commands()) {
      if (command instanceof Command.Sequenced request) {
        switch (request.operation()) {
          case Operation.Put put -> keys.add(put.key());
          case Operation.Delete delete -> keys.add(delete.key());
          default -> {}
        }
      }
    }
    return keys;
  }

  private Optional<Bytes> value(String key) {
    return machine.state().value(key).map(Answer.Stored::value);
  }

  private void swap(String key, Bytes value) {
    machine.restore(machine.state().withValue(key, value));
  }

  private Bytes store(Bytes value) {
    try {
      long position = scratch.size();
      Channels.newOutputStream(scratch.position(position)).write(value.toArray());
      ByteBuffer placeholder = ByteBuffer.allocate(Long.BYTES + Integer.BYTES);
      return Bytes.copyOf(placeholder.putLong(position).putInt(value.length()).array());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Bytes load(Bytes placeholder) {
    ByteBuffer place = ByteBuffer.wrap(placeholder.toArray());
    try {
      scratch.position(place.getLong());
      return Bytes.copyOf(Channels.newInputStream(scratch).readNBytes(place.getInt()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
