package dev.incumbent.lab.database;

import dev.incumbent.lab.database.Ledger.Entry;
import dev.incumbent.lab.database.Ledger.Run;
import dev.incumbent.lab.database.Monitor.Report;
import dev.incumbent.lab.database.Monitor.Sample;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rules of the run. Each is a pure function that returns its violations.
 *
 * <p>Unlike the rule, the check of L-6 includes a hung call that is not yet {@code slow}. So it can
 * fail if a long fault hangs work that has twice waited for over 40 s in its last 100 calls.
 */
final class Checker {
  /** The time that L-6 states. */
  static final Duration REPORT_WITHIN = Duration.ofMinutes(2);

  /** A report ends with its cause, and the work may then still wait for a lease. */
  private static final long REPORT_VALID_MILLIS = 30_000;

  /** These can describe working elections, so they do not explain a stall. */
  private static final Set<String> NO_CAUSE = Set.of("flapping", "rolled-back", "no-standby");

  private Checker() {}

  /** S-3: in each election, tokens never fall, and each belongs to one replica. */
  static List<String> tokens(List<Entry> ledger) {
    List<String> violations = new ArrayList<>();
    Map<String, Entry> latest = new HashMap<>();
    for (Entry entry : ledger) {
      Entry before = latest.put(entry.work(), entry);
      if (before != null
          && (entry.token() < before.token()
              || (entry.token() == before.token() && !entry.replica().equals(before.replica())))) {
        violations.add("S-3: " + entry + " follows " + before);
      }
    }
    return violations;
  }

  /** J-1, J-3 and J-4, for each instant from the job's first to its latest. */
  static List<String> instants(String job, Ledger ledger) {
    List<Run> runs = ledger.runs().stream().filter(it -> it.work().equals(job)).toList();
    List<Long> written =
        ledger.entries().stream().filter(it -> it.work().equals(job)).map(Entry::instant).toList();
    LongSummaryStatistics span =
        Stream.concat(written.stream(), runs.stream().map(Run::instant))
            .mapToLong(it -> it)
            .summaryStatistics();
    List<String> violations = new ArrayList<>();
    for (long next = span.getMin(); next <= span.getMax(); next += Shop.JOB_PERIOD_MILLIS) {
      long instant = next;
      List<Run> records =
          runs.stream()
              .filter(it -> it.instant() <= instant && instant <= it.lastInstant())
              .toList();
      int writes = Collections.frequency(written, instant);
      if (records.size() != 1 || !allows(records.getFirst(), writes, instant == span.getMax())) {
        violations.add(
            "%s: %s has %d writes for %s, and the records %s"
                .formatted(
                    writes == 0 ? "J-4" : "J-1",
                    job,
                    writes,
                    Instant.ofEpochMilli(instant),
                    records));
      }
    }
    return violations;
  }

  /** A job without a transaction can write once in each recorded attempt. */
  private static boolean allows(Run run, int writes, boolean isLatest) {
    int least = run.state().equals("succeeded") ? 1 : 0;
    int most = run.work().equals(Shop.TRANSACTIONAL_JOB) ? least : run.attempts();
    boolean isOpen = Set.of("running", "retrying").contains(run.state());
    return least <= writes && writes <= most && (isLatest || !isOpen);
  }

  /** Every acknowledged commit is in the ledger. */
  static <T> List<String> durability(List<T> committed, List<T> ledger) {
    Set<T> kept = Set.copyOf(ledger);
    return committed.stream().filter(it -> !kept.contains(it)).map(it -> "lost: " + it).toList();
  }

  /** L-6, at the last sample: work that has stalled for too long is reported. */
  static List<String> silence(List<Entry> committed, List<Sample> samples) {
    long now = samples.getLast().atMillis();
    List<Sample> recent =
        samples.stream().filter(it -> now - it.atMillis() <= REPORT_VALID_MILLIS).toList();
    Map<String, Entry> latest = new TreeMap<>();
    committed.forEach(it -> latest.put(it.work(), it));
    return latest.values().stream()
        .filter(it -> now - it.atMillis() > REPORT_WITHIN.toMillis() + Shop.JOB_PERIOD_MILLIS)
        .filter(it -> recent.stream().noneMatch(sample -> explains(sample, it)))
        .map(it ->
            "L-6: nothing reports that "
                + it.work()
                + " stopped at "
                + Instant.ofEpochMilli(it.atMillis()))
        .toList();
  }

  private static boolean explains(Sample sample, Entry last) {
    List<String> cutOff =
        sample.reports().stream()
            .filter(it -> it.problem().equals(Monitor.OUTAGE))
            .map(Report::source)
            .toList();
    // One standby's outage is no reason for the leader to do nothing.
    return cutOff.size() > 1
        || cutOff.contains(last.replica())
        || sample.reports().stream()
            .filter(it -> !NO_CAUSE.contains(it.problem()))
            .map(it -> it.name().equals("jobs") ? "job" : it.name())
            .anyMatch(name -> (last.work() + "/").startsWith(name + "/"));
  }

  /** All work has committed a call that started after the given time. */
  static List<String> progress(List<Entry> committed, long sinceMillis) {
    Set<String> working =
        committed.stream()
            .filter(it -> it.atMillis() >= sinceMillis)
            .map(Entry::work)
            .collect(Collectors.toSet());
    return Shop.WORK.stream()
        .filter(it -> !working.contains(it))
        .map(it -> "not resumed: " + it)
        .toList();
  }

  /** No problem remains. Flapping describes the last 15 minutes, and lost runs need a person. */
  static List<String> leftovers(Sample sample, boolean commitsWereLost) {
    return sample.reports().stream()
        .filter(it -> !it.problem().equals("flapping"))
        .filter(it -> !(commitsWereLost && it.problem().equals("rolled-back")))
        .map(it -> "remains: " + it)
        .toList();
  }
}
