package dev.incumbent.core.records.sync;

import dev.incumbent.core.machine.QuiescentHint;
import dev.incumbent.core.machine.RecordState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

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
 * @param hints name other sessions' heartbeats that may still renew a lease that a query has shown
 * @param eventNumber the event number of the reply that showed it. Only a later call proves a
 *     rollback
 * @param first the first query's reply, after which every change of server counts
 */
public record QueriedRecord(
    long token,
    long index,
    Optional<RecordState.Mark> mark,
    long ttlMillis,
    List<QuiescentHint> hints,
    long eventNumber,
    Reply first) {

  /** A query-only client can stay ahead of a deleted record for months, and see many chains. */
  private static final int MAX_HINTS = 8;

  /** A reply's event number, and the server that sent it. */
  public record Reply(long eventNumber, Optional<String> server) {}

  public static QueriedRecord of(RecordState read, Optional<QuiescentHint> hint, Reply reply) {
    long ttlMillis = read.lease().map(RecordState.Lease::ttlMillis).orElse(0L);
    return new QueriedRecord(
        read.lastToken(),
        read.index(),
        read.lastMark(),
        ttlMillis,
        hint.stream().toList(),
        reply.eventNumber(),
        reply);
  }

  /** Whether the record lacks a write that a query has shown: it is older, or was rolled back. */
  boolean isAheadOf(RecordState record) {
    return record.index() < index
        || record.lastToken() < token
        || mark.flatMap(record::has).filter(has -> !has).isPresent();
  }

  /**
   * Adds a later query, which has read this record. If that one is behind, either lease may be the
   * one that still runs, so the longer TTL counts, and so do the chains of both.
   */
  public QueriedRecord then(QueriedRecord next, RecordState read) {
    boolean isBehind = isAheadOf(read);
    QueriedRecord newest = isBehind ? this : next;
    return new QueriedRecord(
        Math.max(token, next.token),
        newest.index,
        newest.mark,
        Math.max(newest.ttlMillis, next.ttlMillis),
        isBehind ? hintsAnd(next.hints) : next.hints,
        newest.eventNumber,
        first);
  }

  /** The newest first. */
  private List<QuiescentHint> hintsAnd(List<QuiescentHint> later) {
    return Stream.concat(later.stream(), hints.stream()).distinct().limit(MAX_HINTS).toList();
  }
}
