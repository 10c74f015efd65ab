package dev.incumbent.lab.bench.checks;

import dev.incumbent.history.Checker;
import dev.incumbent.history.History;
import dev.incumbent.history.HistoryEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks many elections, each against its own events. */
public final class CandidateGroupCheck {
  /** The checker's time is quadratic, so elections are checked in batches. */
  private static final int ELECTIONS_PER_BATCH = 100;

  private CandidateGroupCheck() {}

  /** Returns the violations in what the processes reported, one line each. */
  public static List<String> ofReports(CandidateGroup candidates) {
    List<String> violations = new ArrayList<>();
    candidates
        .reportedEvents()
        .forEach((election, reported) ->
            LeadershipRecord.violations(candidates.leaderships(reported))
                .forEach(what -> violations.add(election + ": " + what)));
    return violations;
  }

  /**
   * Returns the violations in what the processes reported and the observer saw.
   *
   * @param observed the grants and ends in the group's elections
   * @param nodes the pauses and Raft terms of the coordinator's nodes
   */
  static List<String> of(
      CandidateGroup candidates, List<HistoryEvent> observed, List<HistoryEvent> nodes) {
    List<String> violations = ofReports(candidates);
    Map<String, List<HistoryEvent>> all = candidates.reportedEvents();
    Set<Long> granted = granted(observed);
    all.values().stream()
        .flatMap(reported -> candidates.leaderships(reported).stream())
        .filter(leadership -> !granted.contains(leadership.token()))
        .forEach(leadership -> violations.add("nobody saw the grant of " + leadership));
    byElection(observed)
        .forEach((election, events) ->
            all.computeIfAbsent(election, _ -> new ArrayList<>()).addAll(events));
    List<HistoryEvent> common = new ArrayList<>(candidates.faultEvents());
    common.addAll(nodes);
    List<String> elections = List.copyOf(all.keySet());
    for (int i = 0; i < elections.size(); i += ELECTIONS_PER_BATCH) {
      List<HistoryEvent> batch = new ArrayList<>(common);
      elections
          .subList(i, Math.min(i + ELECTIONS_PER_BATCH, elections.size()))
          .forEach(election -> batch.addAll(all.getOrDefault(election, List.of())));
      Checker.judge(new History(batch))
          .violations()
          .forEach(violation -> violations.add(violation.rule() + " " + violation.what()));
    }
    return violations;
  }

  /**
   * The tokens of the observed grants. They are unique, because a cluster has one counter for all
   * elections.
   */
  static Set<Long> granted(List<HistoryEvent> observed) {
    Set<Long> tokens = new TreeSet<>();
    new History(observed).grants().forEach(grant -> tokens.add(grant.token()));
    return tokens;
  }

  private static Map<String, List<HistoryEvent>> byElection(List<HistoryEvent> observed) {
    Map<String, List<HistoryEvent>> byElection = new TreeMap<>();
    for (HistoryEvent event : observed) {
      if (event instanceof HistoryEvent.Granted granted) {
        byElection.computeIfAbsent(granted.election(), _ -> new ArrayList<>()).add(event);
      } else if (event instanceof HistoryEvent.Ended ended) {
        byElection.computeIfAbsent(ended.election(), _ -> new ArrayList<>()).add(event);
      }
    }
    return byElection;
  }
}
