package dev.incumbent.core.records.sync;

import static dev.incumbent.core.protocol.Invariant.check;

import dev.incumbent.core.records.call.KnownRecord;
import dev.incumbent.core.records.call.StoreRetryTimer;
import dev.incumbent.core.records.step.RecordStep;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * Decides whether the session's own heartbeat renews one record, which the holder then must know to
 * be unchanged. With notifications, it knows that while no read is due or in flight. A holder that
 * {@linkplain RecordStep#pollsQuiescentRecords polls} is always about to read, so it reads the
 * record for each renewal instead.
 *
 * <p>Guarantees (S-2): that read was sent after the renewal arrived. An earlier one does not
 * suffice: the record could be deleted after it, and a client that waits one TTL from then would
 * overlap with the renewed lease. A later poll in flight does not matter.
 */
public final class HeartbeatCover {
  private final RecordStep step;
  private final RecordSync sync;
  private final RecordKnowledge knowledge;
  private final PollSchedule polls;
  private final StoreRetryTimer readRetries;

  /**
   * The event number of the last renewal that requested a read. It is 0 if none has, or a read has
   * failed since, after which that renewal no longer waits for one.
   */
  private long readForEvent;

  HeartbeatCover(
      RecordStep step,
      RecordSync sync,
      RecordKnowledge knowledge,
      PollSchedule polls,
      StoreRetryTimer readRetries) {
    this.step = step;
    this.sync = sync;
    this.knowledge = knowledge;
    this.polls = polls;
    this.readRetries = readRetries;
  }

  /** Whether the session leads, and has only renewed for a while. */
  public boolean isIdleLeadership() {
    return isKnownAs((it, known) -> it.quiescence().isIdle(known));
  }

  /** Whether a heartbeat can renew the leadership, by what is known of the record so far. */
  public boolean isPossible() {
    return isKnownAs((it, known) -> it.isCovered(known, knowledge.server()))
        && (step.pollsQuiescentRecords || !sync.mayHaveChanged())
        && !readRetries.isWaiting();
  }

  /** Whether the heartbeat for the renewal at this event number renews the leadership. */
  public boolean includes(long renewal) {
    return isPossible() && (!step.pollsQuiescentRecords || knowledge.isKnownSince(renewal));
  }

  /** Requests the read for that renewal. It is as urgent as the write that it replaces. */
  public void readFor(long renewal) {
    readForEvent = renewal;
    polls.wantSince(renewal);
    sync.touched();
  }

  /**
   * Whether that read is still to be sent or answered. It no longer matters once the leadership has
   * ended, after which the election can be dropped from the cache without any result.
   */
  public boolean awaitsRead() {
    return readForEvent > 0 && sync.leads() && !knowledge.isKnownSince(readForEvent);
  }

  void readFailed() {
    readForEvent = 0;
  }

  private boolean isKnownAs(BiPredicate<Participation, KnownRecord> test) {
    Optional<KnownRecord> known = knowledge.known();
    return known.isPresent() && sync.part().filter(it -> test.test(it, known.get())).isPresent();
  }

  /**
   * @param isReady whether the record could start a call
   */
  void checkInvariants(boolean isReady) {
    check(readForEvent == 0 || step.pollsQuiescentRecords, "only a holder that polls reads");
    check(!awaitsRead() || !isReady, "a renewal's read waits only for a call or a backoff");
  }
}
