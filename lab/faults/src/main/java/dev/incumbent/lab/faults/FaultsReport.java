package dev.incumbent.lab.faults;

import dev.incumbent.history.CommandTerminationRule;
import dev.incumbent.history.History;
import dev.incumbent.history.HistoryEvent;
import dev.incumbent.history.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;

/**
 * The results of a fault run.
 *
 * @param faults the injected faults, in order
 * @param skipped the kinds that this machine does not support, each with the reason
 * @param outcomes the number of writes by store and outcome
 * @param reads how many reads claimed to be linearizable
 * @param registerUses how many register operations were checked
 * @param commands statistics on the commands of {@code incumbent run}
 * @param lasted the duration of the whole run
 */
public record FaultsReport(
    FaultsConfig config,
    List<Happened> faults,
    SortedMap<String, String> skipped,
    SortedMap<String, Long> outcomes,
    long reads,
    long registerUses,
    Commands commands,
    Duration lasted,
    Verdict verdict) {
  public FaultsReport {
    faults = List.copyOf(faults);
  }

  /**
   * An injected fault.
   *
   * @param backMillis the time from healing until a new write was acknowledged; −1 on a timeout
   */
  public record Happened(String kind, String target, String evidence, long backMillis) {}

  /**
   * Statistics on the commands of {@code incumbent run}.
   *
   * @param started how many were started
   * @param alone how many were orphaned, and so killed by the watchdog, because their candidate was
   *     killed or paused for longer than its lease
   * @param longestAloneMillis the longest time that an orphaned command kept running
   */
  public record Commands(long started, long alone, long longestAloneMillis) {
    static Commands of(History history) {
      List<HistoryEvent.Ran> all = history.all(HistoryEvent.Ran.class);
      List<Long> alone =
          all.stream()
              .flatMap(r -> CommandTerminationRule.findOrphanedNanos(history, r).stream())
              .toList();
      return new Commands(
          all.size(), alone.size(), alone.stream().mapToLong(n -> n / 1_000_000).max().orElse(0));
    }
  }

  /** Whether no rule was violated and every fault took effect. */
  public boolean clean() {
    return verdict.clean();
  }
}
