package dev.incumbent.locks;

import dev.incumbent.election.AsyncLeaderTask;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.threads.internal.Daemon;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * One candidacy for a lock, which gives at most one grant to at most one caller (K-1).
 *
 * <p>On a store, only a candidate that watches a whole lease can end it. So the candidacy stays for
 * a while after its caller has given up, and the next caller adopts it (K-6). A grant that arrives
 * without a caller is released immediately.
 *
 * <p>Threads: thread-safe. Nothing blocks under its lock.
 */
final class LockAttempt implements AsyncLeaderTask {
  /** A candidacy without a caller stays this long, and then for two of the holder's leases. */
  private static final long WATCH_MILLIS = 5_000;

  private static final ScheduledExecutorService TIMER =
      Daemon.timer(work -> Daemon.thread("incumbent-lock-timer", work));

  /** Closing a candidacy waits for the coordinator, which a caller must not do. */
  private static final Executor CLOSERS =
      Daemon.pool(8, work -> Daemon.thread("incumbent-lock-closer", work));

  private final LockConfig config;
  private final CampaignConfig campaign;
  private final CompletableFuture<Optional<Leadership>> granted = new CompletableFuture<>();
  private final CompletableFuture<@Nullable Void> released = new CompletableFuture<>();
  private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();
  private volatile @Nullable Candidacy candidacy;

  // Guarded by this.
  private State state = State.WANTED;
  private @Nullable Leadership leadership;
  private @Nullable Future<?> timer;
  private long departures;

  private enum State {
    /** A caller waits for the grant, or has it. */
    WANTED,
    /** It waits for a grant, but no caller does. */
    WATCHING,
    /** No caller will get a grant from it. */
    SPENT
  }

  LockAttempt(LockConfig config, LockTarget target, boolean once) {
    this.config = config;
    campaign = config.campaign(target, once);
  }

  /** Campaigns. The result completes when the same candidate can campaign again. */
  CompletionStage<?> start() {
    try {
      Candidacy started = config.coordinator().campaign(campaign, this);
      candidacy = started;
      var unused = started.finished().whenComplete((end, failure) -> finish(failure));
    } catch (RuntimeException | Error e) {
      finish(e);
    }
    return ended;
  }

  private void finish(@Nullable Throwable failure) {
    enter(State.SPENT);
    if (failure == null) {
      granted.complete(Optional.empty());
    } else {
      granted.completeExceptionally(failure);
    }
    ended.complete(null);
  }

  private synchronized void enter(State next) {
    state = next;
    if (timer != null) {
      timer.cancel(false);
    }
  }

  @Override
  public synchronized CompletionStage<?> begin(Leadership grant) {
    grant.annotateEnd(LockNames.MARK);
    if (state != State.WANTED || leadership != null) {
      enter(State.SPENT);
      return CompletableFuture.completedStage(grant);
    }
    leadership = grant;
    granted.complete(Optional.of(grant));
    return released;
  }

  /** Returns whether a new caller now waits for this attempt. If not, the attempt will end. */
  boolean adopt(LockConfig wanted, LockTarget target, boolean once) {
    // A single attempt needs an answer, which a place in the queue does not give.
    boolean fits =
        (campaign.onlyIfVacant() || !once)
            && wanted.fences().equals(config.fences())
            && wanted.maxHold().equals(config.maxHold());
    synchronized (this) {
      if (state != State.WATCHING) {
        return false;
      }
      enter(fits ? State.WANTED : State.SPENT);
    }
    if (fits) {
      var unused = Objects.requireNonNull(candidacy).updateMetadata(target.metadata());
    } else {
      close();
    }
    return fits;
  }

  /** Returns the grant, or empty if the candidacy has ended without one. */
  Optional<Leadership> awaitGrant(long deadlineNanos)
      throws InterruptedException, TimeoutException {
    try {
      return granted.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException | TimeoutException e) {
      leave();
      throw e;
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNull(e.getCause());
      if (candidacy != null && !(cause instanceof RejectedException)) {
        // Also for a claim with an unknown outcome: the body's outcome is known.
        throw new TimeoutException(cause.getMessage());
      }
      throw cause instanceof IncumbentException known ? known : new IllegalStateException(cause);
    }
  }

  void awaitEnd(long deadlineNanos) throws InterruptedException, TimeoutException {
    try {
      ended.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The caller has finished or given up. Does not wait for the coordinator. */
  void leave() {
    Leadership held;
    synchronized (this) {
      held = leadership;
      if (held == null && state == State.WANTED) {
        state = State.WATCHING;
        long departure = ++departures;
        after(WATCH_MILLIS, departure, () -> watchHolder(departure));
        return;
      }
      state = State.SPENT;
    }
    boolean wouldRejoin = held != null && held.stopSignal().cause().isPresent();
    released.complete(null);
    if (wouldRejoin) {
      close();
    }
  }

  private void watchHolder(long departure) {
    var unused =
        CompletableFuture.completedStage(config.coordinator().elections())
            .thenCompose(it -> it.find(campaign.election(), Freshness.STALE))
            .thenApply(read -> read.value().flatMap(it -> it.view().holder()))
            .thenApply(holder -> holder.map(it -> 2 * it.ttlMillis()).orElse(WATCH_MILLIS))
            .exceptionally(failure -> WATCH_MILLIS)
            .thenAccept(millis -> after(millis, departure, () -> endWatch(departure)));
  }

  private synchronized void after(long millis, long departure, Runnable step) {
    if (state == State.WATCHING && departures == departure) {
      timer = TIMER.schedule(step, millis, TimeUnit.MILLISECONDS);
    }
  }

  private synchronized void endWatch(long departure) {
    if (state == State.WATCHING && departures == departure) {
      state = State.SPENT;
      close();
    }
  }

  /** Ends the candidacy in the background, which sets a holder's stop signal. */
  void close() {
    CLOSERS.execute(Objects.requireNonNull(candidacy)::close);
  }
}
