package dev.incumbent.core.records.sync;

import dev.incumbent.core.machine.RecordState;
import java.util.Optional;

/** A state of a record that was current at some time after a call was sent. */
record ConfirmedState(long sentNanos, long index, Optional<RecordState.Mark> mark) {
  static Optional<ConfirmedState> of(long sentNanos, RecordState state) {
    return Optional.of(new ConfirmedState(sentNanos, state.index(), state.lastMark()));
  }

  /** False for a stale read, which the sync can accept while it tests for a rollback. */
  boolean isIncludedIn(RecordState state) {
    return state.index() >= index && mark.flatMap(state::has).orElse(true);
  }
}
