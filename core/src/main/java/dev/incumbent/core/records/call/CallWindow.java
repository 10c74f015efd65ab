package dev.incumbent.core.records.call;

import static dev.incumbent.core.protocol.Invariant.check;

import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.election.ElectionName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Limits the reads and writes in flight, so that renewals do not queue behind them in the store.
 * Campaigns, polls and reads wait here in order of arrival, where they do not time out. A leader's
 * renewals and requests never wait, but count towards the limit.
 *
 * <p>Ordering the host's queue would not suffice: a campaign that has been sent may win, so every
 * renewal has to wait for it.
 *
 * <p>The limit adapts to the store. While calls are waiting, each prompt reply raises it by one. A
 * reply that was queued in the store for a tenth of the call timeout lowers it by one, and so does
 * a failure. A store that batches therefore gets many calls at a time, and one with two connections
 * gets few.
 *
 * <p>A long wait is a gap in a record's reads, which restarts its timers ({@link ReadContinuity}).
 * A record whose timer must run out therefore gets a <i>pass</i>, and does not wait either. The
 * limit also bounds the passes, so that many dead leaders do not flood the store.
 *
 * <p>At most one entry per election waits, plus the reads that {@code StoreReads} has accepted.
 *
 * <p>Fence claims do not pass through this limit, but each follows a campaign that did. A standby
 * that cannot poll all its elections in time first times a lease after a {@code MissedRenewal}.
 */
public final class CallWindow {
  private static final int MIN_SIZE = 4;
  private static final int INITIAL_SIZE = 8;
  private static final int MAX_SIZE = 1_024;

  private final RecordStep step;
  private final long timeoutNanos;

  /** What starts each call that found no room, in order of arrival. Empty while there is room. */
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

  /** The elections whose calls need not wait, the oldest pass first. */
  private final List<ElectionName> passes = new ArrayList<>();

  /** How many calls may be in flight before one has to wait. */
  private int limit = INITIAL_SIZE;

  /** The slots that are not yet released. Calls that never wait can take it above the limit. */
  private int inFlight;

  /** When at least half of the window was last in use. An old limit is forgotten. */
  private long usedNanos;

  /**
   * The latency of the latest call that had few others ahead of it. What a call takes beyond this,
   * it has spent in the store's queue.
   */
  private long baselineNanos;

  CallWindow(RecordStep step, long timeoutNanos) {
    this.step = step;
    this.timeoutNanos = timeoutNanos;
    usedNanos = step.nanos();
  }

  public long timeoutNanos() {
    return timeoutNanos;
  }

  /** Whether a call may start now without overtaking another. */
  public boolean hasRoom() {
    return inFlight < limit && waiting.isEmpty();
  }

  /** Takes, keeps or returns the election's pass. Returns whether it has one now. */
  public boolean updatePass(ElectionName election, boolean wanted) {
    int rank = passes.indexOf(election);
    // The limit oscillates. The oldest passes must outlast that, or no timer would ever run out.
    if (!wanted || rank >= 2 * limit) {
      passes.remove(election);
    } else if (rank < 0 && passes.size() < limit) {
      passes.add(election);
    }
    return passes.contains(election);
  }

  /** Runs {@code start} when there is room for one call. It may leave the room unused. */
  public void await(Runnable start) {
    waiting.add(start);
  }

  /** Runs the next waiter if there is room, and returns whether it did. */
  public boolean admitNext() {
    if (inFlight >= limit || waiting.isEmpty()) {
      return false;
    }
    waiting.remove().run();
    return true;
  }

  /** Counts a call that starts now. */
  public Slot occupy() {
    if (step.nanos() - usedNanos > 2 * timeoutNanos) {
      limit = INITIAL_SIZE; // The store may have slowed down since the limit was learned.
      usedNanos = step.nanos();
    }
    inFlight++;
    if (2 * inFlight >= limit) {
      usedNanos = step.nanos();
    }
    return new Slot(inFlight <= MIN_SIZE);
  }

  /** A call in flight. */
  public final class Slot {
    private final long sentNanos = step.nanos();
    private final boolean setsBaseline;

    private Slot(boolean setsBaseline) {
      this.setsBaseline = setsBaseline;
    }

    public void release(boolean succeeded) {
      inFlight--;
      long latencyNanos = step.nanos() - sentNanos;
      if (succeeded && setsBaseline) {
        baselineNanos = latencyNanos;
      }
      long promptNanos = Math.min(baselineNanos + timeoutNanos / 10, timeoutNanos / 2);
      if (!succeeded || latencyNanos > promptNanos) {
        limit = Math.max(limit - 1, MIN_SIZE);
      } else if (!waiting.isEmpty()) {
        limit = Math.min(limit + 1, MAX_SIZE);
      }
    }
  }

  void checkInvariants() {
    check(limit >= MIN_SIZE && limit <= MAX_SIZE, "the limit stays within its bounds");
    check(inFlight >= 0, "a slot is released only once");
    check(waiting.isEmpty() || inFlight >= limit, "no call waits while there is room");
  }
}
