package dev.incumbent.core.records;

import dev.incumbent.core.machine.QuiescentHint;
import dev.incumbent.core.machine.RecordState;
import java.util.Optional;

/**
 * What this process remembers of a record that it has read for queries, outside its {@link
 * RecordSync}. That is enough to notice a rollback, and to wait for the lease that it lost (S-2).
 *
 * <p>For example, a query shows a lease of 30 s with token 7. The record is restored to token 6,
 * and this process then campaigns. It grants nothing for 30 s, and then grants token 8.
 *
 * @param token the largest token that a query has shown (S-1)
 * @param index the number of writes in the newest record that a query has shown
 * @param mark the last of these writes
 * @param ttlMillis the TTL of that record's lease; 0 if it had none
 * @param hint names another session's heartbeats that may still renew that lease
 * @param stamp the event number of the reply that showed it. Only a later call proves a rollback
 * @param first the first query's reply, after which every change of server counts
 */
record QueriedRecord(
    long token,
    long index,
    Optional<RecordState.Mark> mark,
    long ttlMillis,
    Optional<QuiescentHint> hint,
    long stamp,
    Reply first) {

  /** A reply's event number, and the server that sent it. */
  record Reply(long stamp, Optional<String> server) {}

  static QueriedRecord of(RecordState read, Optional<QuiescentHint> hint, Reply reply) {
    long ttlMillis = read.lease().map(RecordState.Lease::ttlMillis).orElse(0L);
    return new QueriedRecord(
        read.lastToken(), read.index(), read.lastMark(), ttlMillis, hint, reply.stamp(), reply);
  }

  /** Whether the record lacks a write that a query has shown: it is older, or was rolled back. */
  boolean isAheadOf(RecordState record) {
    return record.index() < index
        || record.lastToken() < token
        || mark.flatMap(record::has).filter(has -> !has).isPresent();
  }

  /**
   * Adds a later query, which has read this record. If that one is behind, either lease may be the
   * one that still runs, so the longer TTL counts.
   */
  QueriedRecord then(QueriedRecord next, RecordState read) {
    boolean isBehind = isAheadOf(read);
    QueriedRecord newest = isBehind ? this : next;
    return new QueriedRecord(
        Math.max(token, next.token),
        newest.index,
        newest.mark,
        Math.max(newest.ttlMillis, next.ttlMillis),
        newest.hint.or(next::hint),
        newest.stamp,
        first);
  }
}
