package dev.incumbent.core.records.heartbeat;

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
 * stopped   renewal with an idle leadership, after a pause  starting  read the slot
 * starting  read: own, absent or two minutes old            starting  write a new epoch
 * starting  read: another session's, an election, damaged   starting  read slot 0, or the next one
 * starting  written                                         running
 * running   renewal                                         running   write the next heartbeat
 * running   notified of that write                          running   records may get the hint
 * running   renewal, and that notification is missing       stopped   log it once if it lasts
 * any       conflict, failure or timeout                    stopped
 * any       new subscription or session; no idle leadership stopped
 * </pre>
 *
 * <p>Guarantees (S-2): each heartbeat replaces the previous one, on the same server, and a chain is
 * never resumed. So once another client has written the slot, no renewal is acknowledged until each
 * record has been written ({@code RenewalRounds}).
 *
 * <p>Earlier releases write a quiescent record without ending the chain, and only a notification
 * reveals that. A chain therefore runs only while notifications arrive.
 */
public final class HeartbeatChain implements HeartbeatSlot.Listener {
  /** A mistake about this age only wakes the other session's records. */
  private static final long FREE_MILLIS = 120_000;

  /** The longest pause between chains. It is shorter than {@code StoreDenials} remembers. */
  private static final long PAUSE_NANOS = 5_000_000_000L;

  /** The pause while notifications stay absent. The slot is still this session's after it. */
  private static final long UNHEARD_PAUSE_NANOS = 60_000_000_000L;

  /** After this many chains without any notification, their absence is lasting. */
  private static final int UNHEARD_CHAINS = 3;

  /** A notification has the TTL divided by this to arrive, even if the next renewal is earlier. */
  private static final int ECHOES_A_LEASE = 10;

  private enum State {
    STOPPED,
    STARTING,
    RUNNING
  }

  private final RecordStep step;
  private final StoreCallTable calls;
  private HeartbeatSlot slot;
  private State state = State.STOPPED;

  /** The last heartbeat that succeeded in the slot, which outlives its chain. */
  private Optional<Heartbeat> last = Optional.empty();

  private long sentEpoch;
  private long ttlMillis;
  private long wakeUps;
  private long sentStamp;
  private long confirmedStamp;
  private long confirmedNanos;
  private long startNanos;
  private boolean isDue;
  private boolean isSearching;
  private boolean awaitsEcho;
  private boolean wasHeard;
  private long unheardChains;

  /** When the oldest heartbeat succeeded whose notification has not arrived. */
  private OptionalLong unheardNanos = OptionalLong.empty();

  HeartbeatChain(RecordStep step, StoreCallTable calls) {
    this.step = step;
    this.calls = calls;
    slot = new HeartbeatSlot(step, calls, 0, this);
    startNanos = step.nanos();
  }

  /** The hint for an idle record; empty unless the chain is running and has been notified. */
  public Optional<QuiescentHint> hint() {
    return last.filter(it -> isRunning() && wasHeard)
        .map(it -> new QuiescentHint(slot.number(), it.epoch(), ttlMillis));
  }

  private boolean isRunning() {
    return state == State.RUNNING;
  }

  Optional<String> server() {
    return slot.server();
  }

  /** The event number at which the last successful heartbeat was sent. */
  public long confirmedStamp() {
    return confirmedStamp;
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
  public void renew(long sessionTtlMillis, boolean hasIdleLeadership) {
    ttlMillis = sessionTtlMillis;
    long waitedNanos = step.nanos() - unheardNanos.orElse(step.nanos());
    if (waitedNanos > ttlMillis * 1_000_000 / ECHOES_A_LEASE) {
      missedEcho();
    } else if (!hasIdleLeadership) {
      stop();
    } else {
      isDue = true;
      sendIfDue();
    }
  }

  private void missedEcho() {
    stop();
    unheardChains = wasHeard ? 0 : unheardChains + 1;
    if (unheardChains >= UNHEARD_CHAINS) {
      startNanos = step.nanos() + UNHEARD_PAUSE_NANOS;
    }
    if (unheardChains == UNHEARD_CHAINS) {
      step.warn(
          "Renewals are not shared, because the store's notifications do not reach this client."
              + " Connect without a pooler or proxy that drops them. Until then, each election is"
              + " renewed by its own write.");
    }
  }

  /** Ends the chain for good. The result of a call in flight is ignored. */
  void stop() {
    if (state != State.STOPPED) {
      startNanos = step.nanos() + Math.min(PAUSE_NANOS, ttlMillis * 1_000_000);
    }
    state = State.STOPPED;
    isDue = false;
    awaitsEcho = false;
    unheardNanos = OptionalLong.empty();
  }

  /** Handles a notification by name. */
  void notified(ElectionName name) {
    if (awaitsEcho && name.equals(slot.name())) {
      awaitsEcho = false;
      wasHeard = true;
      unheardNanos = OptionalLong.empty();
      unheardChains = 0;
    }
  }

  private void sendIfDue() {
    if (!isDue || slot.isBusy()) {
      return;
    }
    isDue = false;
    if (isRunning()) {
      write(last.orElseThrow().epoch(), last.orElseThrow().count() + 1);
    } else if (startNanos - step.nanos() <= 0) {
      state = State.STARTING;
      wasHeard = false;
      isSearching = false;
      slot.read();
    }
  }

  private void write(long epoch, long count) {
    sentEpoch = epoch;
    sentStamp = step.stamp();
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
    last = Optional.of(heartbeat);
    confirmedStamp = sentStamp;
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
  }
}
