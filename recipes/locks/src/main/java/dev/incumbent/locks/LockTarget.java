package dev.incumbent.locks;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.internal.LockNames;
import java.util.List;

/**
 * An election that a call acquires.
 *
 * @param keys the call's keys in that election; empty for a named lock
 */
record LockTarget(ElectionName election, List<String> keys) {
  Bytes metadata() {
    return keys.isEmpty() ? Bytes.utf8(LockNames.MARK) : LockNames.metadata(keys.getFirst());
  }
}
