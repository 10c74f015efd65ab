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
 * Judges one side's run: what its candidates said, beside what the coordinator told its observers.
 */
public final class BenchmarkCheck {
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private BenchmarkCheck() {}

  /**
   * What was wrong, a line each.
   *
   * @param observed the file of what the coordinator told; the candidates have ended
   */
  public static List<String> of(Candidates candidates, Path observed, ElectionName election)
      throws InterruptedException {
    List<HistoryEvent> events = new ArrayList<>();
    for (CandidateProcess candidate : candidates.all()) {
      candidate.lines().forEach(line -> add(events, candidate.process(), election, line));
    }
    List<LeadershipRecord> spells = candidates.spells();
    events.addAll(awaitObserved(observed, spells));
    return violations(spells, events);
  }

  /** What both the leaderships and the events show to be wrong. */
  static List<String> violations(List<LeadershipRecord> spells, List<HistoryEvent> events) {
    List<String> violations = new ArrayList<>(LeadershipRecord.violations(spells));
    Set<Long> granted = granted(events);
    spells.stream()
        .filter(spell -> !granted.contains(spell.token()))
        .forEach(spell -> violations.add("nobody saw the grant of " + spell));
    Checker.judge(new History(events))
        .violations()
        .forEach(violation -> violations.add(violation.rule() + " " + violation.what()));
    return violations;
  }

  static void add(
      List<HistoryEvent> events, String process, ElectionName of, CandidateProcess.Line line) {
    String election = of.value();
    switch (line.word()) {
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
      case PausedLeaderWrite.WORD ->
          events.add(PausedLeaderWrite.read(process, election, line.rest()));
      case PauseReporter.WORD -> events.add(PauseReporter.read(process, line.rest()));
      case "did", "first", "finished" -> {}
      default -> throw new IllegalArgumentException("word '" + line.word() + "' is unknown");
    }
  }

  /** The observer's stream may lag behind the candidates' pipes. */
  private static List<HistoryEvent> awaitObserved(Path observed, List<LeadershipRecord> spells)
      throws InterruptedException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      List<HistoryEvent> events = HistoryFile.read(observed);
      Set<Long> granted = granted(events);
      if (spells.stream().allMatch(spell -> granted.contains(spell.token()))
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
