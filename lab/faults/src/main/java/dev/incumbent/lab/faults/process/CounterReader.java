package dev.incumbent.lab.faults.process;

import dev.incumbent.election.FencedStore;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Read;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/** Reads the counter continuously, with both linearizable and stale reads. */
record CounterReader(FencedStore store, RecorderChannel channel) {
  private static final long PAUSE_MILLIS = 100;

  /**
   * Starts one reader thread per freshness. Without a quorum a linearizable read blocks until its
   * timeout, which is exactly when stale reads are of interest.
   */
  void start() {
    for (Freshness freshness : List.of(Freshness.LINEARIZABLE, Freshness.STALE)) {
      Thread reader = new Thread(() -> readLoop(freshness), "faults-reader-" + freshness);
      reader.setDaemon(true);
      reader.start();
    }
  }

  private void readLoop(Freshness freshness) {
    try {
      while (true) {
        read(freshness);
        Thread.sleep(PAUSE_MILLIS);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void read(Freshness freshness) {
    long call = channel.nextCall();
    channel.report("reading", call, CounterTask.STORAGE);
    try {
      Read<Optional<FencedStore.Stored>> read = store.get(CounterTask.KEY, freshness).join();
      long version = read.value().map(FencedStore.Stored::version).orElse(0L);
      channel.report("read", call, read.linearizable(), version);
    } catch (CompletionException _) {
      channel.report("unread", call);
    }
  }
}
