package dev.incumbent.core.records.sync;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Revocation;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * The holder's side of fast failover. It advertises this client's liveness lock in a record, but
 * only while the client holds the lock and its candidates there have enabled fast failover.
 *
 * <p>A borrowed lock can keep failing while the coordinator is healthy, and its writes must not
 * crowd out the renewals. So after a loss it causes no write but its withdrawal. An ordinary write
 * advertises it again once it has been held for a backoff, which each withdrawal doubles from 1 s
 * to 1 min. The backoff starts again after a minute of being advertised.
 */
public final class AdvertisedLock {
  public static final String HINT = "lock";

  /** After how long it is a problem that a borrowed lock, or its probes, do not work. */
  public static final long PROBLEM_NANOS = 20_000_000_000L;

  private static final long MIN_BACKOFF_NANOS = 1_000_000_000L;
  private static final long MAX_BACKOFF_NANOS = 60_000_000_000L;

  private final RecordStep step;

  /**
   * The elections whose records may advertise the lock, each from its campaign until its release is
   * written. The host keeps the lock while there is one, or standbys would see a crash.
   */
  private final Set<ElectionName> elections = new TreeSet<>();

  /** Present while this client holds the lock. It is advertised only after the backoff. */
  private OptionalLong key = OptionalLong.empty();

  /** Why the lock can never be acquired, until a write that wants it has logged that. */
  private Optional<String> unloggedReason = Optional.empty();

  /** Whether the lock is in another database than the records. False until the host says so. */
  private boolean borrowed;

  /** How long the lock must be held before it is advertised. 0 until a borrowed one is lost. */
  private long backoffNanos;

  /** When the lock was last acquired or lost. The backoff counts from here. */
  private long changedNanos;

  /**
   * Valid while a borrowed lock is not advertised. Regaining it and losing it again within the
   * backoff does not move this, so a flapping lock becomes a {@link #problem}.
   */
  private long unadvertisedSinceNanos;

  /** The text for {@link #problem}, from the lock's last change. */
  private String problemCause = "";

  public AdvertisedLock(RecordStep step) {
    this.step = step;
  }

  /** The lock that the holder of this record advertises, if it may be ended on suspicion. */
  public static Optional<Long> of(RecordState state) {
    Optional<String> hint = state.holderHint(HINT);
    if (hint.isEmpty() || !isFenced(state)) {
      return Optional.empty();
    }
    try {
      return Optional.of(Long.parseUnsignedLong(hint.get(), 16));
    } catch (NumberFormatException _) {
      return Optional.empty();
    }
  }

  private static boolean isFenced(RecordState state) {
    return state
        .view()
        .flatMap(view -> view.holder())
        .filter(holder -> holder.revocation() == Revocation.ON_SUSPICION)
        .isPresent();
  }

  /** A hint belongs to the session, so all its candidates in the election must have opted in. */
  public static boolean isWanted(List<Operation.Campaign> campaigns) {
    boolean all = !campaigns.isEmpty();
    for (Operation.Campaign campaign : campaigns) {
      all &= campaign.fastFailover();
    }
    return all;
  }

  void neededBy(ElectionName election) {
    elections.add(election);
  }

  void notNeededBy(ElectionName election) {
    elections.remove(election);
  }

  public boolean isNeeded() {
    return !elections.isEmpty();
  }

  public boolean isBorrowed() {
    return borrowed;
  }

  /** Returns whether the records that this client leads must be written immediately. */
  public boolean changed(StoreEvent.LockChanged event) {
    boolean wasAdvertised = isAdvertised();
    unadvertisedSinceNanos = borrowed && !wasAdvertised ? unadvertisedSinceNanos : step.nanos();
    problemCause =
        event.unavailable().orElse("its database is unusable, or keeps ending the session");
    borrowed = event.borrowed();
    if (borrowed && wasAdvertised) {
      boolean wasStable = step.nanos() - changedNanos >= backoffNanos + MAX_BACKOFF_NANOS;
      long doubled = wasStable ? 0 : Math.min(2 * backoffNanos, MAX_BACKOFF_NANOS);
      backoffNanos = Math.max(doubled, MIN_BACKOFF_NANOS);
    }
    changedNanos = step.nanos();
    key = event.key();
    unloggedReason = event.unavailable();
    return !borrowed || wasAdvertised != isAdvertised();
  }

  private boolean isAdvertised() {
    return key.isPresent() && step.nanos() - changedNanos >= backoffNanos;
  }

  /** Why a borrowed lock has not been advertised for 20 s, if it has not. */
  public Optional<String> problem() {
    boolean lasts =
        borrowed && !isAdvertised() && step.nanos() - unadvertisedSinceNanos >= PROBLEM_NANOS;
    return lasts ? Optional.of(problemCause) : Optional.empty();
  }

  /** Wakes even an idle client each second, while time alone can change {@link #problem}. */
  public OptionalLong wakeAt() {
    boolean mayChange = borrowed && !isAdvertised() && (key.isPresent() || problem().isEmpty());
    return mayChange ? OptionalLong.of(step.nanos() + MIN_BACKOFF_NANOS) : OptionalLong.empty();
  }

  /** The hint for a write on behalf of these campaigns. Warns once if there will never be one. */
  Optional<String> hint(List<Operation.Campaign> campaigns) {
    if (!isWanted(campaigns)) {
      return Optional.empty();
    }
    unloggedReason.ifPresent(reason ->
        step.warn(
            "Fast failover is not available: "
                + reason
                + ". If this process crashes, it is replaced when its lease ends."));
    unloggedReason = Optional.empty();
    return key.stream().filter(_ -> isAdvertised()).mapToObj(Long::toHexString).findFirst();
  }
}
