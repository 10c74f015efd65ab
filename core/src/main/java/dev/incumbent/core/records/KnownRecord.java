package dev.incumbent.core.records;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.election.ElectionName;
import dev.incumbent.store.StoredRecord;
import java.util.Optional;

/**
 * The last known state of a record.
 *
 * @param version 0 if the record does not exist
 * @param stamp the number of the event at which the call that returned it was started
 */
record KnownRecord(long version, RecordState state, long stamp) {
  static RecordState decode(ElectionName name, Optional<StoredRecord> stored) {
    return stored
        .map(it -> RecordState.decode(name, it.body()))
        .orElseGet(() -> RecordState.none(name));
  }

  KnownRecord at(long newStamp) {
    return new KnownRecord(version, state, Math.max(stamp, newStamp));
  }
}
