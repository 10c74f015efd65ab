package dev.incumbent.cluster.engine;

import dev.incumbent.threads.internal.Daemon;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Converts Ratis notifications into listener calls, once each and in order.
 *
 * <p>Ratis reports readiness on its apply thread, and the end of leadership on whichever thread
 * ended it. A term's readiness can therefore arrive after that term has ended, and is then dropped.
 *
 * <pre>
 * state        event             next      listener
 * NONE         leading(t)        LEADING   -
 * LEADING t    ready(t)          READY     onLeaderReady(t)
 * LEADING t    notLeading        NONE      -
 * READY t      notLeading        NONE      onLeaderLost
 * any          ready(other)      same      -
 * </pre>
 *
 * <p>Threads: thread-safe and non-blocking.
 */
final class EngineEvents {

  private static final System.Logger LOG = System.getLogger(EngineEvents.class.getName());

  /** The maximum number of queued listener calls. A listener that falls further behind is stuck. */
  private static final int MAX_QUEUED = 1_024;

  private enum State {
    NONE,
    LEADING,
    READY
  }

  /** Notified of each leader change before the listener is, under the Ratis server lock. */
  interface LeaderTap {
    void onLeader(Optional<String> leader, long term);
  }

  private final EngineListener listener;
  private final LeaderTap tap;
  private final ThreadPoolExecutor executor;
  private State state = State.NONE;
  private long term;
  private Optional<String> leader = Optional.empty();
  private long leaderTerm;
  private boolean failed;

  EngineEvents(EngineListener listener, LeaderTap tap, String nodeId) {
    this.listener = listener;
    this.tap = tap;
    this.executor =
        new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_QUEUED),
            EngineThreads.factory(nodeId, "events"));
    executor.prestartCoreThread();
  }

  synchronized void leading(long newTerm) {
    state = State.LEADING;
    term = newTerm;
  }

  synchronized void ready(long readyTerm) {
    if (state == State.LEADING && term == readyTerm) {
      state = State.READY;
      dispatch(() -> listener.onLeaderReady(readyTerm));
    }
  }

  synchronized void notLeading() {
    State before = state;
    state = State.NONE;
    if (before == State.READY) {
      dispatch(listener::onLeaderLost);
    }
  }

  synchronized void leaderKnown(Optional<String> newLeader, long newTerm) {
    if (newLeader.equals(leader) && (newLeader.isEmpty() || newTerm == leaderTerm)) {
      return;
    }
    leader = newLeader;
    leaderTerm = newTerm;
    tap.onLeader(newLeader, newTerm);
    dispatch(() -> listener.onLeaderChanged(newLeader, newTerm));
  }

  synchronized void failed(Throwable why) {
    if (!failed) {
      failed = true;
      dispatch(() -> listener.onFailure(why));
    }
  }

  void members(MemberState members) {
    dispatch(() -> listener.onMembers(members));
  }

  void snapshotFailed(Throwable why) {
    dispatch(() -> listener.onSnapshotFailed(why));
  }

  /** Delivers the queued calls, for at most the given time, and then stops the thread. */
  void close(long boundMillis) {
    executor.shutdown();
    if (!EngineThreads.awaitUnlessInside(executor, boundMillis)) {
      executor.shutdownNow();
    }
  }

  private void dispatch(Runnable call) {
    try {
      executor.execute(() -> guarded(call));
    } catch (RejectedExecutionException _) {
      LOG.log(
          System.Logger.Level.ERROR,
          "A call to the engine''s listener was dropped: {0}",
          executor.isShutdown()
              ? "the engine is closed"
              : MAX_QUEUED + " calls are already queued");
    }
  }

  /**
   * An {@link Error} fails the node, because a listener that missed a call would act on stale
   * state.
   */
  private void guarded(Runnable call) {
    try {
      call.run();
    } catch (RuntimeException e) {
      LOG.log(System.Logger.Level.ERROR, "The engine's listener threw an exception", e);
    } catch (Error e) {
      Daemon.report(LOG, "The engine's listener failed", e);
      listener.onFailure(e);
    }
  }
}
