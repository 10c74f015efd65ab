package dev.incumbent.core.records.sync;

import dev.incumbent.core.machine.RecordEntry;
import dev.incumbent.core.machine.RecordEntry.RecordWrite;
import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.records.call.KnownRecord;
import dev.incumbent.core.records.call.PendingWrite;
import dev.incumbent.core.records.call.PendingWrite.Asked;
import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.error.Failure;
import dev.incumbent.store.StoredRecord;
import java.util.List;
import java.util.Optional;

/**
 * Makes a write to the known record fit the store's limit on a record's size. A renewal or a
 * release must always fit, so growth is rejected while there is still a reserve for them.
 */
record RecordSpace(RecordStep step, KnownRecord known) {
  /**
   * How much of a record's reserve a rejoining waiter may use. The counters in a full record grow
   * by a few bytes, which must not cost a live waiter its place at a roll call.
   */
  private static final int REJOIN_BYTES = 512;

  /** Postpones the rejoining of dropped candidates until the record has room for them. */
  RecordEntry withRoom(RecordEntry entry) {
    boolean fits =
        entry.rejoins().isEmpty()
            || excess(known.state().apply(entry.withoutAsked()).after(), REJOIN_BYTES).isEmpty();
    return fits ? entry : entry.withoutRejoins();
  }

  /**
   * Rejects growth that would leave no room for renewals and releases. A record that is already too
   * large, because another client has a larger limit, may still shrink.
   */
  Optional<Failure> excess(RecordState after, int slackBytes) {
    int largest = step.capabilities().largestBodyBytes();
    int needed = after.neededBytes();
    return needed <= largest + slackBytes || needed <= known.state().neededBytes()
        ? Optional.empty()
        : Optional.of(
            Failure.rejected(
                "record of election '" + after.name() + "' with all its candidates",
                needed + " bytes",
                "up to "
                    + largest
                    + " bytes in this store; use fewer candidates, less metadata or fewer fences"));
  }

  RecordState.Fitted fit(RecordWrite whole) {
    return whole.after().within(step.capabilities().largestBodyBytes());
  }

  PendingWrite attempt(RecordWrite whole, List<Asked> requests) {
    return attempt(whole, fit(whole), requests);
  }

  PendingWrite attempt(RecordWrite whole, RecordState.Fitted fitted, List<Asked> requests) {
    RecordState after = fitted.record();
    long version = step.nextVersion(known.version());
    StoredRecord next =
        new StoredRecord(version, after.lastToken(), after.holderName(), fitted.body());
    RecordWrite write = new RecordWrite(after, whole.mark(), whole.results());
    return new PendingWrite(
        known.version(), next, write, requests, step.eventNumber(), Optional.empty());
  }
}
