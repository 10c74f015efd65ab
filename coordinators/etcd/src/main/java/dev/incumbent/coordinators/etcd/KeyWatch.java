package dev.incumbent.coordinators.etcd;

import dev.incumbent.store.Sighting;
import dev.incumbent.store.internal.RecordChannel.RecordSubscription;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * Watches one election's key, and reports each new record with its {@link EtcdHistory}. One watch
 * of all keys would send every client the records of all elections.
 *
 * <p>The watch ends if it fails, or delivers anything but a record of the history in which it was
 * opened. The {@link ChangeWatch} then reports the key until this one has started again.
 *
 * <p>Threads: thread-safe. Calls the consumer on the etcd client's threads, or in {@link #close}.
 */
final class KeyWatch implements RecordSubscription {
  /**
   * The most that run on one connection; others wait. Each is an HTTP/2 stream, of which a proxy or
   * server may allow only 100. At that limit, no call could start.
   */
  static final int MAX_STREAMS = 90;

  private static final Duration RETRY = Duration.ofSeconds(2);

  private final EtcdConnection connection;
  private final Semaphore streams;
  private final EtcdHistory history;
  private final ByteSequence key;
  private final Consumer<Optional<Sighting>> changed;
  private volatile Optional<RecordStream> stream = Optional.empty();
  private volatile boolean closed;

  KeyWatch(
      EtcdConnection connection,
      Semaphore streams,
      EtcdHistory history,
      ByteSequence key,
      Consumer<Optional<Sighting>> changed) {
    this.connection = connection;
    this.streams = streams;
    this.history = history;
    this.key = key;
    this.changed = changed;
  }

  KeyWatch start() {
    connection.later(this::open, Duration.ZERO);
    return this;
  }

  private void open() {
    if (!streams.tryAcquire()) {
      retry();
      return;
    }
    RecordStream next = new RecordStream();
    stream = Optional.of(next);
    if (closed) {
      next.onCompleted();
    } else {
      next.open(key, WatchOption.builder().withCreateNotify(true));
    }
  }

  private void retry() {
    if (!closed) {
      connection.later(this::open, RETRY);
    }
  }

  @Override
  public boolean covers(long revision) {
    return stream.filter(it -> revision > it.createdRevision && !it.hasEnded()).isPresent();
  }

  @Override
  public void close() {
    closed = true;
    stream.ifPresent(WatchStream::onCompleted);
  }

  private final class RecordStream extends WatchStream {
    private final EtcdHistory.Mark opened = history.mark();
    private volatile long createdRevision = Long.MAX_VALUE;

    RecordStream() {
      super(connection);
    }

    @Override
    void received(WatchResponse response) {
      if (response.isCreatedNotify()) {
        createdRevision = response.getHeader().getRevision();
      }
      for (WatchEvent event : response.getEvents()) {
        Optional<Sighting> carried = sighting(response, event.getKeyValue());
        if (carried.isEmpty()) {
          onCompleted();
          return;
        }
        changed.accept(carried);
      }
    }

    private Optional<Sighting> sighting(WatchResponse response, KeyValue written) {
      try {
        var stored = Optional.of(EtcdLayout.record(written.getValue()));
        return history
            .notified(opened, response.getHeader(), written.getModRevision())
            .map(it -> new Sighting(stored, Optional.of(it.name())));
      } catch (IllegalArgumentException _) {
        return Optional.empty(); // The key was deleted or is damaged.
      }
    }

    @Override
    void ended() {
      streams.release();
      if (createdRevision != Long.MAX_VALUE) {
        changed.accept(Optional.empty());
      }
      retry();
    }
  }
}
