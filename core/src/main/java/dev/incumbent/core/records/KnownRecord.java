package dev.incumbent.core.records;

import dev.incumbent.core.machine.RecordState;

/**
 * A record as it is known.
 *
 * @param version 0 if there is none
 * @param stamp the number of the event at which the call began that told it
 */
record KnownRecord(long version, RecordState state, long stamp) {
  KnownRecord at(long newStamp) {
    return new KnownRecord(version, state, Math.max(stamp, newStamp));
  }
}
