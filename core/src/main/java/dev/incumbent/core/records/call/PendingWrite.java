package dev.incumbent.core.records.call;

import dev.incumbent.core.machine.RecordEntry.RecordWrite;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.store.StoredRecord;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * A write that was sent, or is about to be.
 *
 * @param baseVersion the version that it replaces; 0 for a new record
 * @param eventNumber the number of the event at which it was sent
 * @param rollCall the request for which it drops all waiters ({@code DeadProcessWatch})
 */
public record PendingWrite(
    long baseVersion,
    StoredRecord next,
    RecordWrite write,
    List<Asked> asked,
    long eventNumber,
    Optional<Asked> rollCall) {

  public void forEachResult(BiConsumer<Asked, OperationResult> action) {
    for (int i = 0; i < asked.size(); i++) {
      action.accept(asked.get(i), write.results().get(i));
    }
  }

  /** Returns a copy that is marked as the roll call for this request. */
  public PendingWrite asRollCall(Asked request) {
    return new PendingWrite(baseVersion, next, write, asked, eventNumber, Optional.of(request));
  }

  /**
   * A request of the client's session to one election.
   *
   * @param eventNumber the number of the event at which it arrived
   * @param nanos when it arrived
   */
  public record Asked(
      Command command, long sequence, Optional<Operation> operation, long eventNumber, long nanos) {
    public boolean is(Class<? extends Operation> kind) {
      return kind.isInstance(operation.orElse(null));
    }

    /** Whether it enlarges the record for as long as the candidacy lasts. */
    public boolean enlarges() {
      return is(Operation.Campaign.class) || is(Operation.UpdateMetadata.class);
    }

    public boolean isRemoval() {
      return is(Operation.Remove.class);
    }

    /** Whether it is a campaign that must either win immediately or not join. */
    public boolean isOnlyIfVacant() {
      return operation
          .filter(it -> it instanceof Operation.Campaign campaign && campaign.onlyIfVacant())
          .isPresent();
    }
  }
}
