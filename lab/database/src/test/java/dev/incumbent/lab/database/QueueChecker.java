package dev.incumbent.lab.database;

import dev.incumbent.lab.database.QueueLedger.Row;
import dev.incumbent.lab.database.QueueLedger.Write;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The queue's rules, like those of {@link Checker}. They hold exactly even after a failover that
 * loses commits, because a call or a completion is lost only together with its write in the ledger.
 */
final class QueueChecker {
  private QueueChecker() {}

  /** for each key. They hold in every snapshot. */
  static List<String> runs(QueueLedger ledger) {
    Map<List<String>, List<Write>> keys =
        ledger.writes().stream()
            .collect(
                Collectors.groupingBy(
                    it -> List.of(it.job(), it.jobKey()), LinkedHashMap::new, Collectors.toList()));
    List<String> violations = new ArrayList<>();
    keys.forEach((key, writes) -> {
      List<Row> rows =
          ledger.rows().stream().filter(it -> List.of(it.job(), it.jobKey()).equals(key)).toList();
      List<String> calls = payloads(writes, false);
      List<String> effects = payloads(writes, true);
      (key.getFirst().equals(Orders.REPEATING) && !calls.isEmpty()
              ? instants(effects, rows)
              : calls(calls, effects, rows))
          .forEach(it -> violations.add(it + ", in " + key));
    });
    return violations;
  }

  private static List<String> payloads(List<Write> writes, boolean effect) {
    return writes.stream().filter(it -> it.effect() == effect).map(Write::payload).toList();
  }

  /** Only a later call of the same key excuses a call from running. */
  private static List<String> calls(List<String> calls, List<String> effects, List<Row> rows) {
    List<String> violations = new ArrayList<>();
    int latest = -1;
    for (int i = 0; i < effects.size(); i++) {
      String payload = effects.get(i);
      int call = calls.indexOf(payload);
      if (call < 0) {
        violations.add("Q-1: " + payload + " ran without a committed call");
      } else if (effects.indexOf(payload) < i) {
        violations.add("Q-2: " + payload + " ran twice");
      } else if (call < latest) {
        violations.add("Q-3: " + payload + " ran after its replacement");
      }
      latest = Math.max(latest, call);
    }
    if (latest < calls.size() - 1
        && rows.stream().noneMatch(it -> calls.getLast().equals(it.payload()))) {
      violations.add("Q-4: " + calls.getLast() + " has neither an effect nor a row");
    }
    return violations;
  }

  /** Each instant has run once, and the row waits for the next one. */
  private static List<String> instants(List<String> effects, List<Row> rows) {
    List<String> violations = new ArrayList<>();
    List<Long> instants =
        Stream.concat(
                effects.stream().map(Long::valueOf), rows.stream().map(Row::scheduledFor).sorted())
            .toList();
    for (int i = 1; i < instants.size(); i++) {
      long step = instants.get(i) - instants.get(i - 1);
      if (step != Shop.JOB_PERIOD_MILLIS) {
        violations.add(
            "%s: the instant %d follows %d"
                .formatted(step > 0 ? "Q-4" : "Q-2", instants.get(i), instants.get(i - 1)));
      }
    }
    if (rows.isEmpty()) {
      violations.add("Q-4: the schedule has no row");
    }
    return violations;
  }

  /** Each name has committed an attempt that started after the given time. */
  static List<String> progress(List<Write> committed, long sinceMillis) {
    return Orders.JOBS.stream()
        .filter(job ->
            committed.stream()
                .noneMatch(
                    it -> it.effect() && it.job().equals(job) && it.atMillis() >= sinceMillis))
        .map(it -> "not resumed: " + it)
        .toList();
  }

  /** Q-4, while calls continue: each run that was due by the given time has completed. */
  static List<String> overdue(QueueLedger ledger, long millis) {
    return ledger.rows().stream()
        .filter(it -> it.scheduledFor() <= millis)
        .map(it -> "Q-4: has not run: " + it)
        .toList();
  }

  /** Q-4, once the calls have stopped: only a schedule is left, and it waits for its instant. */
  static List<String> leftovers(QueueLedger ledger, long nowMillis) {
    return ledger.rows().stream()
        .filter(it ->
            !it.job().equals(Orders.REPEATING)
                || it.claimed()
                || it.due() == null
                || it.scheduledFor() <= nowMillis)
        .map(it -> "Q-4: remains: " + it)
        .toList();
  }
}
