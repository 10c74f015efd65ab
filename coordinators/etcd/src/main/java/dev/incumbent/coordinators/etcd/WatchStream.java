package dev.incumbent.coordinators.etcd;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.Watch.Watcher;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One watch on one connection. It ends at its first error, because the client library would resume
 * it unnoticed, possibly on a restored snapshot.
 *
 * <p>Threads: thread-safe. The subclass is called on the etcd client's threads, and must not block.
 */
abstract class WatchStream implements Watch.Listener {
  private final EtcdConnection connection;
  private final AtomicBoolean ended = new AtomicBoolean();
  private volatile Optional<Watcher> watcher = Optional.empty();

  WatchStream(EtcdConnection connection) {
    this.connection = connection;
  }

  abstract void received(WatchResponse response);

  /** Called once. */
  abstract void ended();

  final void open(ByteSequence key, WatchOption.Builder option) {
    try {
      Watch client = connection.client().getWatchClient();
      watcher = Optional.of(client.watch(key, option.withRequireLeader(true).build(), this));
    } catch (RuntimeException e) {
      onError(e);
    }
    if (ended.get()) {
      watcher.ifPresent(Watcher::close);
    }
  }

  @Override
  public final void onNext(WatchResponse response) {
    if (!ended.get()) {
      received(response);
    }
  }

  @Override
  public final void onError(Throwable failure) {
    onCompleted();
  }

  /** Ends the watch. */
  @Override
  public final void onCompleted() {
    if (ended.compareAndSet(false, true)) {
      connection.later(() -> watcher.ifPresent(Watcher::close), Duration.ZERO);
      ended();
    }
  }

  final boolean hasEnded() {
    return ended.get();
  }
}
