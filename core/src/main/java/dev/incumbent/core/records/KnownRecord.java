package dev.incumbent.core.records;

import dev.incumbent.core.machine.RecordState;

/**
 * The last known state of a record.
 *
 * @param version 0 if the record does not exist
 * @param stamp the number of the event at which the call that returned it was started
 */
record KnownRecord(long version, RecordState state, long stamp) {
  KnownRecord at(long newStamp) {
    return new KnownRecord(version, state, Math.max(stamp, newStamp));
  }
}
