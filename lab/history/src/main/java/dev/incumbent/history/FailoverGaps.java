package dev.incumbent.history;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * L-3: decides whether a coordinator failover was long enough to cost a leadership. The gap is
 * measured with linearizable reads, as a lease is with renewals: from the call of the last read
 * that succeeded to the return of the next.
 *
 * <p>{@code incumbent run} does not read, so it gets the candidates' longest gap.
 */
final class FailoverGaps {
  /** L-3's exception: the earliest suspicion of a holder that was lost with the Raft leader. */
  private static final long SUSPICION_NANOS = 2_000_000_000L;

  /** The linearizable reads of each candidate, in the order of their returns. */
  private final Map<String, List<HistoryEvent.Read>> reads;

  FailoverGaps(History history) {
    reads =
        history.all(HistoryEvent.Read.class).stream()
            .filter(HistoryEvent.Read::linearizable)
            .sorted(Comparator.comparingLong(HistoryEvent.Read::returnNanos))
            .collect(Collectors.groupingBy(read -> read.process().split("\\.", 2)[0]));
  }

  /** Whether the holder's gap during the fault, before the end was seen, explains that end. */
  boolean explains(HistoryEvent.Failover failover, String holder, HistoryEvent.Ended ended) {
    long lease = failover.remainingNanos().getOrDefault(holder, Long.MAX_VALUE);
    long limit = ended.reason().equals("silent") ? Math.min(lease, SUSPICION_NANOS) : lease;
    return longest(holder, failover.fromNanos(), ended.seenNanos()) >= limit;
  }

  /** A holder that does not read, such as {@code run}, gets the longest gap of those that do. */
  long longest(String holder, long fromNanos, long toNanos) {
    List<HistoryEvent.Read> own = reads.get(holder);
    return (own == null ? reads.values() : List.of(own))
        .stream().mapToLong(it -> longest(it, fromNanos, toNanos)).max().orElse(0);
  }

  private static long longest(List<HistoryEvent.Read> reads, long fromNanos, long toNanos) {
    long longest = 0;
    long lastCall = fromNanos;
    for (HistoryEvent.Read read : reads) {
      if (read.returnNanos() > toNanos) {
        break;
      }
      if (read.returnNanos() >= fromNanos) {
        longest = Math.max(longest, read.returnNanos() - lastCall);
      }
      lastCall = read.callNanos();
    }
    return Math.max(longest, toNanos - lastCall);
  }
}
