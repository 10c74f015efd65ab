package dev.incumbent.kit.store;

import dev.incumbent.election.ElectionName;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.store.Sighting;
import dev.incumbent.store.internal.RecordChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/** A {@link RecordClient} that can also watch single records. */
final class WatchingClient extends RecordClient implements RecordChannel {
  private final int port;
  private final Duration callTimeout;
  private final StoreDefect defect;

  WatchingClient(int port, Duration callTimeout, StoreDefect defect) {
    super(port, callTimeout, defect);
    this.port = port;
    this.callTimeout = callTimeout;
    this.defect = defect;
  }

  @Override
  public void onRevision(ObjLongConsumer<ElectionName> changed) {
    onChange(election -> changed.accept(election, 0));
  }

  @Override
  public RecordSubscription watch(ElectionName election, Consumer<Optional<Sighting>> changed) {
    return new ReadingWatch(election, changed).start();
  }

  /** Reads the record after each notification, through a client without a defect. */
  private final class ReadingWatch implements RecordSubscription {
    private final RecordClient reader = new RecordClient(port, callTimeout, StoreDefect.NONE);
    private final ElectionName election;
    private final Consumer<Optional<Sighting>> changed;
    private volatile Optional<Sighting> previous = Optional.empty();
    private volatile boolean started;

    ReadingWatch(ElectionName election, Consumer<Optional<Sighting>> changed) {
      this.election = election;
      this.changed = changed;
    }

    ReadingWatch start() {
      previous = read();
      var _ = reader.onResubscribe(this::subscribed);
      reader.onChange(this::notified);
      return this;
    }

    private void subscribed() {
      if (started && defect != StoreDefect.ENDS_A_WATCH_SILENTLY) {
        changed.accept(Optional.empty());
      }
      started = true;
    }

    private void notified(ElectionName name) {
      if (name.equals(election)) {
        Optional<Sighting> current = read();
        changed.accept(defect == StoreDefect.CARRIES_THE_PREVIOUS_RECORD ? previous : current);
        previous = current;
      }
    }

    private Optional<Sighting> read() {
      try {
        return Optional.of(reader.sight(election));
      } catch (IncumbentException _) {
        return Optional.empty();
      }
    }

    @Override
    public boolean covers(long revision) {
      return started && revision > 0;
    }

    @Override
    public void close() {
      reader.close();
    }
  }
}
