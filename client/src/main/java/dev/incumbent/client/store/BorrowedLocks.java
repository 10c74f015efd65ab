package dev.incumbent.client.store;

import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.spi.Secrets;
import dev.incumbent.store.LeaseStore;
import dev.incumbent.store.LivenessLocks;
import dev.incumbent.threads.internal.Daemon;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The liveness locks of another store, the <i>lender</i>, for a coordinator that has none (L-1).
 *
 * <p>The lender is opened and probed on a separate thread. Neither is a store call, whose timeout
 * would count as an outage of the coordinator, and restart the timing of every lease. Each node has
 * at most one probe waiting.
 *
 * <p>The lock's events have a thread too. A node handles an event on the thread that delivers it,
 * so the lock's own thread would prepare a write for every election before it could reconnect.
 *
 * <p>Thread-safe; only {@link #close} can block.
 */
final class BorrowedLocks {
  private static final Logger LOG = System.getLogger("dev.incumbent.client.store");
  private static final long FIRST_RETRY_MILLIS = 250;
  private static final long MAX_RETRY_MILLIS = 5_000;

  /** Cancelled if the client is closed first. */
  private final CompletableFuture<LeaseStore> lender = new CompletableFuture<>();

  private final ScheduledExecutorService calls =
      Daemon.timer(it -> Daemon.thread("incumbent-lock-probe", it));
  private final LivenessLocks.Owner owner;

  BorrowedLocks(Consumer<StoreEvent> nodes) {
    Executor events = Daemon.pool(1, it -> Daemon.thread("incumbent-lock-events", it));
    owner = new LivenessLockCalls(it -> events.execute(() -> nodes.accept(it)), true);
    // Retracts the warning that this client will never have a lock, before a campaign logs it.
    new LivenessLockCalls(nodes, true).lost();
  }

  /** Opens the lender as soon as it is reachable, and then passes its locks to {@code opened}. */
  void start(Supplier<LeaseStore> opener, Consumer<LivenessLocks> opened) {
    var _ = lender.thenAccept(it -> it.livenessLocks().ifPresent(opened));
    calls.execute(() -> open(opener, FIRST_RETRY_MILLIS));
  }

  private void open(Supplier<LeaseStore> opener, long retryMillis) {
    try {
      LeaseStore store = opener.get();
      store.livenessLocks().orElseThrow().onOwnLock(owner);
      store.livenessLocks().orElseThrow().requestOwnLock();
      store.onChange(_ -> {});
      if (!lender.complete(store)) {
        store.close();
      }
    } catch (IllegalArgumentException e) {
      owner.unavailable(Secrets.mask(String.valueOf(e.getMessage())));
    } catch (RuntimeException | OutOfMemoryError e) {
      long nextMillis = Math.min(2 * retryMillis, MAX_RETRY_MILLIS);
      var _ = calls.schedule(() -> open(opener, nextMillis), retryMillis, TimeUnit.MILLISECONDS);
      LOG.log(
          retryMillis == FIRST_RETRY_MILLIS && !lender.isDone() ? Level.WARNING : Level.DEBUG,
          Secrets.mask("Fast failover is off until its database is reachable: " + e.getMessage()));
    }
  }

  /** Reports the result to {@code node}, but not before the lender is open. */
  void probe(StoreAction.ProbeLocks action, Consumer<StoreEvent> node) {
    var _ =
        lender
            .thenApplyAsync(it -> LivenessLockCalls.probe(it, action), calls)
            .exceptionally(_ -> new StoreEvent.LocksProbed(action.call(), Optional.empty()))
            .thenAccept(node);
  }

  void close() {
    lender.cancel(false);
    var _ = lender.thenAccept(LeaseStore::close);
    calls.shutdownNow();
  }
}
