package dev.incumbent.core.records.call;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.election.ElectionName;
import dev.incumbent.store.StoredRecord;
import java.util.Optional;

/**
 * The last known state of a record.
 *
 * @param version 0 if the record does not exist
 * @param eventNumber the number of the event at which the call that returned it was started
 */
public record KnownRecord(long version, RecordState state, long eventNumber) {
  public static RecordState decode(ElectionName name, Optional<StoredRecord> stored) {
    return stored
        .map(it -> RecordState.decode(name, it.body()))
        .orElseGet(() -> RecordState.none(name));
  }

  public KnownRecord at(long newEvent) {
    return new KnownRecord(version, state, Math.max(eventNumber, newEvent));
  }
}
