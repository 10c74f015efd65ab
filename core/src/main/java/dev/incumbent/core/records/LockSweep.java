package dev.incumbent.core.records;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.session.SessionId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Frees the locks of dead holders before a caller needs them (K-6). Every 5 s, it lists the held
 * locks and reads each. It keeps reading those whose holder has missed a renewal, until the holder
 * writes again or the lease has expired.
 *
 * <p>Guarantees (S-2): the holder's timestamp only selects what to watch. A {@link RecordSync}
 * times and ends the lease, as it does for a waiter.
 *
 * <p>It has its own session and syncs, so it works before the client's first call, and displaces
 * nothing from the client's cache.
 */
final class LockSweep implements StoreCallTable.Listing {
  private static final long INTERVAL_NANOS = 5_000_000_000L;

  /** The most locks that are read or watched at a time. The next sweep continues after them. */
  private static final int MAX_LOCKS = 1_000;

  private final RecordStep step;
  private final StoreCallTable calls;
  private final RecordSyncs syncs;
  private final long ttlMillis;
  private Optional<LocalSession> session = Optional.empty();
  private OptionalLong dueNanos = OptionalLong.empty();
  private String after = "";

  /** The limit of the listing in flight, or 0. */
  private int limit;

  LockSweep(RecordStep step, StoreCallTable calls, Duration callTimeout) {
    this.step = step;
    this.calls = calls;
    this.syncs = new RecordSyncs(step, calls, this::accepted);
    // A sync takes a quarter of its session's TTL for the longest call.
    this.ttlMillis = 4 * callTimeout.toMillis();
  }

  /** Starts sweeping, unless it already does. */
  void start() {
    if (session.isEmpty()) {
      SessionId id = new SessionId(step.random().nextLong(), step.random().nextLong());
      session = Optional.of(new LocalSession(step, LocalSession.SWEEP, id, ttlMillis, "sweep"));
      dueNanos = OptionalLong.of(step.nanos() + INTERVAL_NANOS);
      calls.servers().assumeOneServer();
    }
  }

  /** Starts the calls that are due, but lists nothing before the store's cluster id is known. */
  void settle(boolean isIdentified) {
    if (dueNanos.isEmpty()) {
      return;
    }
    syncs.wake();
    for (RecordSync sync : syncs.settle(() -> false)) {
      if (!sync.isActive()) {
        syncs.forget(sync);
      }
    }
    if (dueNanos.getAsLong() - step.nanos() <= 0) {
      dueNanos = OptionalLong.of(step.nanos() + INTERVAL_NANOS);
      int room = MAX_LOCKS - syncs.all().size();
      if (isIdentified && limit == 0 && room > 0) {
        limit = room;
        calls.listHeldLocks(after, limit, this);
      }
    }
  }

  OptionalLong wakeAt() {
    return MonotonicTimes.earlier(dueNanos, syncs.wakeAt());
  }

  @Override
  public void listed(List<ElectionName> names) {
    after = names.size() < limit ? "" : names.get(names.size() - 1).value();
    limit = 0;
    names.forEach(name -> syncs.at(name).partOf(session.orElseThrow()));
  }

  @Override
  public void failed(Failure failure) {
    limit = 0;
  }

  private void accepted(RecordSync sync) {
    RecordState state = sync.state().orElseThrow();
    if (!DeadProcessWatch.missedRenewal(
        state, new RenewalStamp(step, state, sync.watchesOf(state)))) {
      sync.leave();
    }
  }
}
