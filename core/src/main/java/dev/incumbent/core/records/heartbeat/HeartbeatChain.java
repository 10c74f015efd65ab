package dev.incumbent.core.records.heartbeat;

import static dev.incumbent.core.protocol.Invariant.check;

import dev.incumbent.core.machine.Heartbeat;
import dev.incumbent.core.machine.QuiescentHint;
import dev.incumbent.core.records.call.StoreCallTable;
import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The session's own chain of heartbeats: one small write per renewal, for all its quiescent
 * records.
 *
 * <pre>
 * state     event                                           next      action
 * STOPPED   renewal with enough idle records, after a pause STARTING  read the slot
 * STARTING  read: own, absent or two minutes old            STARTING  write a new epoch
 * STARTING  read: another session's, an election, damaged   STARTING  read slot 0, or the next one
 * STARTING  written                                         RUNNING
 * RUNNING   renewal                                         RUNNING   write the next heartbeat
 * RUNNING   notified of that write                          RUNNING   records may get the hint
 * RUNNING   renewal, and that notification is missing       STOPPED   log it once if it lasts
 * any       conflict, failure or timeout                    STOPPED
 * any       new subscription or session; too few are idle   STOPPED
 * </pre>
 *
 * <p>Guarantees (S-2): each heartbeat replaces the previous one, on the same server, and a chain is
 * never resumed. So once another client has written the slot, no renewal is acknowledged until each
 * record has been written ({@code RenewalRounds}).
 *
 * <p>A quiescent record can be deleted, or revoked by a replica before 0.11.0, without an end of
 * the chain. A holder that missed this would keep leading beside its successor. So a chain runs
 * only while notifications arrive, unless the holder {@linkplain RecordStep#pollsQuiescentRecords
 * reads its records} for each renewal.
 *
 * <p>If the application has not asked for shared renewals, a chain that cannot run is not reported,
 * and is rarely tried again.
 */
public final class HeartbeatChain implements HeartbeatSlot.Listener {
  /** A mistake about this age only wakes the other session's records. */
  private static final long FREE_MILLIS = 120_000;

  /** The longest pause between chains. It is shorter than {@code StoreDenials} remembers. */
  private static final long PAUSE_NANOS = 5_000_000_000L;

  /** The pause while no chain can run. The slot is still this session's after it. */
  private static final long LONG_PAUSE_NANOS = 60_000_000_000L;

  /** After this many chains without any notification, their absence is lasting. */
  private static final int UNHEARD_CHAINS = 3;

  /** After this many failed starts in a row, the cause is lasting, such as a missing privilege. */
  private static final int FAILED_STARTS = 3;

  /** A notification has the TTL divided by this to arrive, even if the next renewal is earlier. */
  private static final int ECHOES_A_LEASE = 10;

  private enum State {
    STOPPED,
    STARTING,
    RUNNING
  }

  private final RecordStep step;
  private final StoreCallTable calls;

  /** The slot that the chain uses, or that the search for a free one has reached. */
  private HeartbeatSlot slot;

  /** A chain exists only from {@code STARTING} to the next stop. Only {@code RUNNING} renews. */
  private State state = State.STOPPED;

  /** The last heartbeat that succeeded in the slot, which outlives its chain. */
  private Optional<Heartbeat> last = Optional.empty();

  /**
   * The epoch of the last heartbeat that was sent. If its reply was lost, this still identifies the
   * slot as the session's own.
   */
  private long sentEpoch;

  /** The session's TTL at the last renewal, which the hint passes on to the standbys. */
  private long ttlMillis;

  /**
   * How often a record with the hint has lost it or changed its lock. Each heartbeat carries the
   * count, and a standby that sees it change reads its records again.
   */
  private long wakeUps;

  /** The event number at which the last heartbeat was sent, whatever became of it. */
  private long sentEvent;

  /** The event number at which {@link #last} was sent. It covers the renewals up to that number. */
  private long confirmedEvent;

  /** When {@link #last} was sent. Valid while that is present. */
  private long confirmedNanos;

  /** The end of the pause after a chain has stopped. Valid while {@code STOPPED}. */
  private long earliestStartNanos;

  /** Whether a renewal arrived while the slot was busy, so its heartbeat is still to be sent. */
  private boolean owesHeartbeat;

  /**
   * Whether this start has found a slot taken. The search then counts up from slot 0. Valid while
   * {@code STARTING}.
   */
  private boolean isSearching;

  /** Whether a heartbeat was sent, and no notification of the slot (its echo) has arrived since. */
  private boolean awaitsEcho;

  /**
   * Whether this chain has had an echo, which shows that notifications reach this client. No record
   * gets the hint before, unless the holder polls.
   */
  private boolean wasHeard;

  /**
   * How many chains were stopped without ever having had an echo, since the slot's last
   * notification. One that is too late for its chain also resets this: it is not absent.
   */
  private long unheardChains;

  /** How many chains have failed since a heartbeat last succeeded. */
  private long failedChains;

  /** When the oldest heartbeat succeeded whose notification has not arrived. */
  private OptionalLong unheardNanos = OptionalLong.empty();

  HeartbeatChain(RecordStep step, StoreCallTable calls) {
    this.step = step;
    this.calls = calls;
    slot = new HeartbeatSlot(step, calls, 0, this);
    earliestStartNanos = step.nanos();
  }

  /**
   * The hint for an idle record; empty unless the chain is running, and was notified if it must be.
   */
  public Optional<QuiescentHint> hint() {
    return last.filter(_ -> isRunning() && (wasHeard || step.pollsQuiescentRecords))
        .map(it -> new QuiescentHint(slot.number(), it.epoch(), ttlMillis));
  }

  private boolean isRunning() {
    return state == State.RUNNING;
  }

  Optional<String> server() {
    return slot.server();
  }

  /** The event number at which the last successful heartbeat was sent. */
  public long confirmedEvent() {
    return confirmedEvent;
  }

  /** When that heartbeat was sent, if it belongs to the hint's chain. */
  OptionalLong confirmedNanos(QuiescentHint hint) {
    return last.filter(it -> it.epoch() == hint.epoch()).isPresent()
        ? OptionalLong.of(confirmedNanos)
        : OptionalLong.empty();
  }

  /** Makes the followers read their records again, in case they have missed a notification. */
  void countWakeUp() {
    wakeUps++;
  }

  /** Handles the start of a renewal round. */
  public void renew(long sessionTtlMillis, long idleLeaderships) {
    ttlMillis = sessionTtlMillis;
    long waitedNanos = step.nanos() - unheardNanos.orElse(step.nanos());
    if (waitedNanos > ttlMillis * 1_000_000 / ECHOES_A_LEASE && !step.pollsQuiescentRecords) {
      missedEcho();
    } else if (idleLeaderships < step.minIdleLeaderships) {
      stop();
    } else {
      owesHeartbeat = true;
      sendIfDue();
    }
  }

  private void missedEcho() {
    stop();
    unheardChains = wasHeard ? 0 : unheardChains + 1;
    if (unheardChains >= UNHEARD_CHAINS) {
      earliestStartNanos = step.nanos() + LONG_PAUSE_NANOS;
    }
    if (unheardChains == UNHEARD_CHAINS && !isOptional()) {
      step.warn(
          "Renewals are not shared, because the store's notifications do not reach this client."
              + " Connect without a pooler or proxy that drops them. Until then, each election is"
              + " renewed by its own write.");
    }
  }

  /** Ends the chain for good. The result of a call in flight is ignored. */
  void stop() {
    if (state != State.STOPPED) {
      earliestStartNanos = step.nanos() + Math.min(PAUSE_NANOS, ttlMillis * 1_000_000);
    }
    state = State.STOPPED;
    owesHeartbeat = false;
    awaitsEcho = false;
    unheardNanos = OptionalLong.empty();
  }

  /** Handles a notification by name. */
  void notified(ElectionName name) {
    if (name.equals(slot.name())) {
      wasHeard |= awaitsEcho;
      awaitsEcho = false;
      unheardNanos = OptionalLong.empty();
      unheardChains = 0;
    }
  }

  private void sendIfDue() {
    if (!owesHeartbeat || slot.isBusy()) {
      return;
    }
    owesHeartbeat = false;
    if (isRunning()) {
      write(last.orElseThrow().epoch(), last.orElseThrow().count() + 1);
    } else if (earliestStartNanos - step.nanos() <= 0) {
      state = State.STARTING;
      wasHeard = false;
      isSearching = false;
      slot.read();
    }
  }

  private void write(long epoch, long count) {
    sentEpoch = epoch;
    sentEvent = step.eventNumber();
    awaitsEcho = true;
    slot.write(new Heartbeat(epoch, count, wakeUps, step.wallMillis(), false), true);
  }

  @Override
  public void wasRead(HeartbeatSlot.Content content, long readNanos) {
    if (state != State.STARTING) {
      return;
    }
    boolean isFree =
        content.heartbeat().map(this::isFree).orElse(content.isMissing() && !content.isDamaged());
    if (isFree) {
      write(step.random().nextLong(), 1);
    } else {
      int next = isSearching || slot.number() == 0 ? slot.number() + 1 : 0;
      isSearching = true;
      slot = new HeartbeatSlot(step, calls, next, this);
      slot.read();
    }
  }

  private boolean isFree(Heartbeat found) {
    return found.epoch() == sentEpoch
        || last.filter(it -> it.epoch() == found.epoch()).isPresent()
        || step.ageMillis(slot.name(), found.atMillis()) >= FREE_MILLIS;
  }

  @Override
  public void wasWritten(Heartbeat heartbeat, long sentNanos) {
    if (state == State.STOPPED) {
      return;
    }
    state = State.RUNNING;
    failedChains = 0;
    last = Optional.of(heartbeat);
    confirmedEvent = sentEvent;
    confirmedNanos = sentNanos;
    if (awaitsEcho && unheardNanos.isEmpty()) {
      unheardNanos = OptionalLong.of(step.nanos());
    }
    sendIfDue();
  }

  @Override
  public void conflicted() {
    stop();
  }

  @Override
  public void failed(Failure failure, boolean writes) {
    stop();
    if (++failedChains >= FAILED_STARTS && isOptional()) {
      earliestStartNanos = step.nanos() + LONG_PAUSE_NANOS;
    }
  }

  @Override
  public boolean isOptional() {
    return step.sharesByDefault;
  }

  void checkInvariants() {
    check(!isRunning() || last.isPresent(), "a running chain has a heartbeat");
    check(state != State.STARTING || slot.isBusy(), "a starting chain waits for a call");
    check(!isRunning() || !owesHeartbeat || slot.isBusy(), "only a call delays a heartbeat");
    check(state != State.STOPPED || !awaitsEcho, "a stopped chain expects no echo");
    check(unheardNanos.isEmpty() || awaitsEcho, "only a missing echo is timed");
  }
}
