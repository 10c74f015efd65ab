package dev.incumbent.lab.bench.checks;

import dev.incumbent.election.ElectionName;
import dev.incumbent.history.Checker;
import dev.incumbent.history.History;
import dev.incumbent.history.HistoryEvent;
import dev.incumbent.history.HistoryFile;
import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.bench.candidate.PauseReporter;
import dev.incumbent.lab.bench.candidate.PausedLeaderWrite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks one round: the leaderships that the candidates reported, against the grants and ends that
 * the coordinator sent to an observer.
 *
 * <p>Tokens must increase, leaderships must not overlap, and the observed history must pass the
 * checker. A leadership may end without another cause only if its process or a node reported a
 * stall (I12). Competitors are checked by their timestamps alone, and do not affect the exit code.
 */
public final class BenchmarkCheck {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private BenchmarkCheck() {}

  /**
   * Returns the violations, one line each. The candidates must have finished.
   *
   * @param observed the history file with the observer's events
   */
  public static List<String> of(Candidates candidates, Path observed, ElectionName election)
      throws InterruptedException {
    List<HistoryEvent> events = new ArrayList<>();
    for (CandidateProcess candidate : candidates.all()) {
      candidate.lines().forEach(line -> addEvents(events, candidate.process(), election, line));
    }
    List<LeadershipRecord> leaderships = candidates.leaderships();
    events.addAll(awaitObserved(observed, leaderships));
    return violations(leaderships, events);
  }

  /** Returns the violations in the leaderships and in the events. */
  static List<String> violations(List<LeadershipRecord> leaderships, List<HistoryEvent> events) {
    List<String> violations = new ArrayList<>(LeadershipRecord.violations(leaderships));
    Set<Long> granted = granted(events);
    leaderships.stream()
        .filter(leadership -> !granted.contains(leadership.token()))
        .forEach(leadership -> violations.add("nobody saw the grant of " + leadership));
    Checker.judge(new History(events))
        .violations()
        .forEach(violation -> violations.add(violation.rule() + " " + violation.what()));
    return violations;
  }

  static void addEvents(
      List<HistoryEvent> events,
      String process,
      ElectionName electionName,
      CandidateProcess.Line line) {
    String election = electionName.value();
    switch (line.event()) {
      case "elected" -> {
        long token = line.token();
        events.add(
            new HistoryEvent.Claimed(
                process, PausedLeaderWrite.STORAGE, election, token, line.nanos()));
        events.add(new HistoryEvent.Elected(process, election, token, line.nanos()));
      }
      case "stop" -> {
        events.add(new HistoryEvent.StopSeen(process, election, line.token(), line.nanos()));
        events.add(new HistoryEvent.WorkReturned(process, election, line.token(), line.nanos()));
      }
      case "ended" ->
          events.add(new HistoryEvent.EndTold(process, election, line.token(), line.nanos()));
      case PausedLeaderWrite.EVENT ->
          events.add(PausedLeaderWrite.parse(process, election, line.arguments()));
      case PauseReporter.EVENT -> events.add(PauseReporter.parse(process, line.arguments()));
      case "did", "first", "finished" -> {}
      default -> throw new IllegalArgumentException("word '" + line.event() + "' is unknown");
    }
  }

  /** The observer's stream may lag behind the candidates' pipes. */
  private static List<HistoryEvent> awaitObserved(Path observed, List<LeadershipRecord> leaderships)
      throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      List<HistoryEvent> events = HistoryFile.read(observed);
      Set<Long> granted = granted(events);
      if (leaderships.stream().allMatch(leadership -> granted.contains(leadership.token()))
          || System.nanoTime() > deadline) {
        return events;
      }
      Thread.sleep(50);
    }
  }

  private static Set<Long> granted(List<HistoryEvent> events) {
    Set<Long> tokens = new TreeSet<>();
    new History(events).grants().forEach(grant -> tokens.add(grant.token()));
    return tokens;
  }
}
