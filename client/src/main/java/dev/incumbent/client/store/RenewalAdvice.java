package dev.incumbent.client.store;

import static dev.incumbent.election.Freshness.LINEARIZABLE;
import static java.util.stream.Collectors.groupingBy;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.records.call.KnownRecord;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Elections.Listed;
import dev.incumbent.election.Elections.Page;
import dev.incumbent.store.LeaseStore;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Advises shared renewals where many elections are renewed separately: once in the log of the
 * client that leads them, and in {@code doctor}. It exists only if the store supports the setting,
 * and the client has it off. Locks, jobs and shard members' slots do not count, because they never
 * share.
 *
 * <p>Thread-safe.
 */
final class RenewalAdvice {
  private static final int ELECTIONS = 32;
  private static final int SURVEYED_PAGES = 10;
  private static final long HELD_NANOS = Duration.ofMinutes(10).toNanos();
  private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

  /** How many eligible elections each session led at its last renewal, by its node. */
  private final Map<Object, Long> held = new HashMap<>();

  /** The writes that have renewed those since {@link #sinceNanos}; 0 while there are too few. */
  private long writes;

  /**
   * Since when there have been enough at every renewal. Valid while {@link #writes} is positive.
   */
  private long sinceNanos;

  /** Whether the line has been logged. Nothing is counted after that. */
  private boolean isGiven;

  /** Counts a renewal of one of the client's sessions, and logs the advice when it is due. */
  synchronized void renewed(Object node, LongSupplier elections, long nanos) {
    if (isGiven) {
      return;
    }
    long own = elections.getAsLong();
    held.put(node, own);
    long all = held.values().stream().mapToLong(it -> it).sum();
    sinceNanos = all < ELECTIONS || writes == 0 ? nanos : sinceNanos;
    isGiven = nanos - sinceNanos >= HELD_NANOS;
    if (isGiven) {
      long writesADay = writes * DAY_MILLIS / ((nanos - sinceNanos) / 1_000_000);
      System.getLogger("dev.incumbent.client.store").log(Level.INFO, text(all, writesADay));
    }
    writes = all < ELECTIONS ? 0 : writes + own;
  }

  synchronized void ended(Object node) {
    held.remove(node);
  }

  /**
   * Returns the advice for the live sessions that lead enough of the first 10,000 elections, and
   * none of whose records is quiescent. It assumes the default of five renewals per TTL. Blocks.
   */
  static Optional<String> survey(Elections elections, LeaseStore store) {
    List<ElectionView> led = new ArrayList<>();
    Page page = new Page(List.of(), true);
    for (int i = 0; i < SURVEYED_PAGES && page.more(); i++) {
      var last = page.elections().stream().map(it -> it.view().election().value());
      page = elections.list("", last.reduce("", (a, b) -> b), 1_000, LINEARIZABLE).join().value();
      page.elections().stream().filter(RenewalAdvice::counts).forEach(it -> led.add(it.view()));
    }
    List<Long> writesADay =
        led.stream()
            .collect(groupingBy(it -> it.holder().orElseThrow().session()))
            .values()
            .stream()
            .filter(it -> it.size() >= ELECTIONS && !shares(it, store))
            .flatMap(List::stream)
            .map(it -> 5 * DAY_MILLIS / it.holder().orElseThrow().ttlMillis())
            .toList();
    return writesADay.stream().reduce(Long::sum).map(it -> text(writesADay.size(), it));
  }

  /** A leadership needs about two TTLs to become quiescent, so a younger one shows nothing. */
  private static boolean counts(Listed listed) {
    return listed.view().holder().stream()
        .filter(it -> System.currentTimeMillis() - it.grantedAtMillis() > 3 * it.ttlMillis())
        .filter(it -> RecordState.isShareable(listed.view().election(), it.candidate()))
        .anyMatch(it -> !listed.isOverdue());
  }

  /** Whether their holder has the setting. A view does not show that, so this reads a sample. */
  private static boolean shares(List<ElectionView> views, LeaseStore store) {
    return views.subList(0, ELECTIONS).stream()
        .map(it -> KnownRecord.decode(it.election(), store.read(it.election())))
        .anyMatch(it -> it.quiescentHint().isPresent());
  }

  private static String text(long elections, long writesADay) {
    return String.format(
        Locale.ROOT,
        "%,d elections are renewed separately, with about %,d record writes a day. To renew the"
            + " idle ones with one write, use ClientConfig.withSharedRenewals(), --shared-renewals"
            + " or incumbent.shared-renewals=true. The setting has no effect behind a PostgreSQL"
            + " pooler.",
        elections,
        writesADay);
  }
}
