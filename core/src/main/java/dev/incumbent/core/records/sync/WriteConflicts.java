package dev.incumbent.core.records.sync;

import dev.incumbent.core.records.call.StoreDenials;
import dev.incumbent.core.records.call.StoreRetryTimer;
import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Tells a lost race for one record from a store that rejects every conditional write.
 *
 * <p>A conflict means that another write succeeded, so the retry does not wait. But if the record
 * is unchanged, it would repeat forever, so it backs off. One such conflict is normal after a
 * failover.
 */
final class WriteConflicts {
  private final RecordStep step;
  private final StoreDenials denials;
  private final ElectionName name;
  private final StoreRetryTimer writeRetries;

  /** The version that the last write failed to replace, until the next read. */
  private OptionalLong conflict = OptionalLong.empty();

  /** The number of consecutive conflicts after which the record was unchanged. */
  private long falseConflicts;

  WriteConflicts(
      RecordStep step, StoreDenials denials, ElectionName name, StoreRetryTimer writeRetries) {
    this.step = step;
    this.denials = denials;
    this.name = name;
    this.writeRetries = writeRetries;
  }

  void conflicted(long baseVersion) {
    conflict = OptionalLong.of(baseVersion);
  }

  /** Judges the last conflict by the next read. Returns a failure if writes must back off. */
  Optional<Failure> wasRead(long version) {
    if (conflict.isEmpty()) {
      return Optional.empty();
    }
    boolean hasChanged = conflict.getAsLong() != version;
    conflict = OptionalLong.empty();
    // Where reads may be stale, they prove nothing, and StaleReadGuard backs off.
    if (hasChanged || step.capabilities().staleReads()) {
      writeWorks();
    } else if (++falseConflicts > 1) {
      String message =
          "the store rejects conditional writes to record '"
              + name
              + "' although it has not changed. Use a server that supports conditional writes";
      Failure failure = Failure.of(FailureCode.UNAVAILABLE, message);
      denials.failed(StoreDenials.writeOf(name), true, false, failure);
      return Optional.of(failure);
    }
    return Optional.empty();
  }

  void writeWorks() {
    falseConflicts = 0;
    writeRetries.succeeded();
    denials.succeeded(StoreDenials.writeOf(name));
  }
}
