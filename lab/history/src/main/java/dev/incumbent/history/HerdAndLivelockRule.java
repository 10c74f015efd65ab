package dev.incumbent.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The second half of I12. No thundering herd: an end is followed by one grant, not by one for each
 * waiting candidate. No livelock: in the absence of faults, an election is not granted repeatedly
 * without any work starting. Livelock is only checked in histories that record their disturbances,
 * because a fence with an unavailable store has the same effect.
 */
final class HerdAndLivelockRule implements Rule {
  /** This many consecutive grants without work count as a livelock. */
  private static final int LIVELOCK_THRESHOLD = 4;

  @Override
  public List<Violation> check(History history) {
    List<Violation> violations = new ArrayList<>(herds(history));
    if (!history.all(HistoryEvent.Disturbed.class).isEmpty()) {
      violations.addAll(livelocks(history));
    }
    return violations;
  }

  private static List<Violation> livelocks(History history) {
    List<Violation> violations = new ArrayList<>();
    Set<String> worked = new TreeSet<>();
    Set<String> electionsWithWork = new TreeSet<>();
    for (HistoryEvent.Elected elected : history.all(HistoryEvent.Elected.class)) {
      worked.add(key(elected.election(), elected.token()));
      electionsWithWork.add(elected.election());
    }
    Map<String, Integer> grantsWithoutWork = new TreeMap<>();
    for (HistoryEvent.Ended ended : history.all(HistoryEvent.Ended.class)) {
      String election = ended.election();
      boolean counts =
          electionsWithWork.contains(election)
              && !worked.contains(key(election, ended.token()))
              && !isDisturbed(history, ended.seenNanos());
      int consecutive = counts ? grantsWithoutWork.merge(election, 1, Integer::sum) : 0;
      grantsWithoutWork.put(election, consecutive);
      if (consecutive == LIVELOCK_THRESHOLD) {
        violations.add(livelock(election));
      }
    }
    return violations;
  }

  private static Violation livelock(String election) {
    return new Violation(
        "I12", election + " was granted " + LIVELOCK_THRESHOLD + " times, and nobody's work began");
  }

  /** Finds grants that follow another grant in the log with no end in between. */
  private static List<Violation> herds(History history) {
    Map<String, TreeMap<Long, Boolean>> logs = new TreeMap<>();
    for (HistoryEvent.Granted g : history.grants()) {
      logs.computeIfAbsent(g.election(), _ -> new TreeMap<>()).put(g.position(), true);
    }
    for (HistoryEvent.Ended e : history.all(HistoryEvent.Ended.class)) {
      logs.computeIfAbsent(e.election(), _ -> new TreeMap<>()).put(e.position(), false);
    }
    List<Violation> violations = new ArrayList<>();
    logs.forEach((election, log) -> {
      boolean held = false;
      for (boolean granted : log.values()) {
        if (granted && held) {
          violations.add(
              new Violation("I12", election + " was granted twice, with no end between"));
        }
        held = granted;
      }
    });
    return violations;
  }

  private static boolean isDisturbed(History history, long atNanos) {
    return history.all(HistoryEvent.Disturbed.class).stream()
        .anyMatch(d -> d.fromNanos() <= atNanos && atNanos <= d.toNanos());
  }

  private static String key(String election, long token) {
    return election + " " + token;
  }
}
