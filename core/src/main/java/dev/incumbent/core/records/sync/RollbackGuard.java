package dev.incumbent.core.records.sync;

import static dev.incumbent.core.protocol.Invariant.check;

import dev.incumbent.core.machine.RecordState;
import java.util.OptionalLong;

/**
 * Detects that a record was rolled back, and remembers what must hold regardless of its current
 * contents.
 *
 * <p>A record was <i>rolled back</i> if it is missing, has a smaller token or fewer writes than an
 * earlier version, or lacks that version's last write.
 *
 * <p>Guarantees: S-1 (no token up to the largest seen is granted again) and S-2 (after a rollback
 * or a change of server, a lease that the record does not show may still be running, so nothing is
 * granted for one TTL).
 */
final class RollbackGuard {

  /** The largest token in any read or query, even an ignored one. New tokens are larger (S-1). */
  private long floor;

  /** The largest token in an accepted record. A read with a smaller one is rolled back. */
  private long acceptedToken;

  /**
   * Until when a lease may run that was seen and then lost. It starts in the past, and only grows.
   */
  private long guardNanos;

  /**
   * When the last change of server was seen; empty if none was. The former server may have granted
   * a lease that this process never saw, so nothing is granted for the session's own TTL.
   */
  private OptionalLong serverChangedNanos = OptionalLong.empty();

  RollbackGuard(long nowNanos) {
    guardNanos = nowNanos;
  }

  /** The largest token seen: every new one is larger (S-1). */
  long floor() {
    return floor;
  }

  /** The time until which nothing may be granted (S-2), for a session with this TTL. */
  long guardNanos(OptionalLong ttlMillis) {
    if (serverChangedNanos.isEmpty() || ttlMillis.isEmpty()) {
      return guardNanos;
    }
    long whole = serverChangedNanos.getAsLong() + ttlMillis.getAsLong() * 1_000_000;
    return whole - guardNanos > 0 ? whole : guardNanos;
  }

  /** Raises only the floor: a token that was never accepted may come from a lost history. */
  void saw(long token) {
    floor = Math.max(floor, token);
  }

  void accepted(RecordState state) {
    saw(state.lastToken());
    acceptedToken = Math.max(acceptedToken, state.lastToken());
  }

  /** Whether the read cannot be a successor of the best known record. */
  boolean isRolledBack(RecordState read, RecordState best) {
    return read.index() < best.index()
        || read.lastToken() < acceptedToken
        || best.lastMark().flatMap(read::has).filter(has -> !has).isPresent();
  }

  /** Records the time of the reply, for any record, that showed the latest change of server. */
  void serverChanged(long nanos) {
    serverChangedNanos = OptionalLong.of(nanos);
  }

  /** Blocks grants until an observed lease has run out, whatever the record now contains. */
  void guard(long endNanos) {
    if (endNanos - guardNanos > 0) {
      guardNanos = endNanos;
    }
  }

  void checkInvariants() {
    check(acceptedToken <= floor, "the floor includes every accepted token");
  }
}
