package dev.incumbent.lab.faults.process;

import dev.incumbent.election.FencedStore;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Read;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/** Reads the counter again and again, as it is and as a node knows it. */
record CounterReader(FencedStore store, CollectorLine collectorLine) {
  private static final long PAUSE_MILLIS = 100;

  /**
   * Starts threads that read as long as this process lives, one for each kind of read: without a
   * majority a linearizable one waits out its timeout, and just then stale ones are of interest.
   */
  void start() {
    for (Freshness freshness : List.of(Freshness.LINEARIZABLE, Freshness.STALE)) {
      Thread reader = new Thread(() -> readOn(freshness), "faults-reader-" + freshness);
      reader.setDaemon(true);
      reader.start();
    }
  }

  private void readOn(Freshness freshness) {
    try {
      while (true) {
        read(freshness);
        Thread.sleep(PAUSE_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void read(Freshness freshness) {
    long call = collectorLine.nextCall();
    collectorLine.tell("reading", call, CounterTask.STORAGE);
    try {
      Read<Optional<FencedStore.Stored>> read = store.get(CounterTask.KEY, freshness).join();
      long version = read.value().map(FencedStore.Stored::version).orElse(0L);
      collectorLine.tell("read", call, read.linearizable(), version);
    } catch (CompletionException e) {
      collectorLine.tell("unread", call);
    }
  }
}
