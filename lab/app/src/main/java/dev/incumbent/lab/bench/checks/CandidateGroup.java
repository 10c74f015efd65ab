package dev.incumbent.lab.bench.checks;

import dev.incumbent.history.HistoryEvent;
import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.bench.candidate.PauseReporter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The worker processes that campaign in many elections, the events that they report, and the faults
 * that are injected into them.
 *
 * <p>Not thread-safe.
 */
public final class CandidateGroup {
  private static final List<String> ALL_CANDIDATES = List.of("*");

  private final String prefix;
  private final List<CandidateProcess> workers = new ArrayList<>();
  private final Map<String, Long> killedNanos = new TreeMap<>();
  private final List<HistoryEvent> faultEvents = new ArrayList<>();

  /** Creates an empty group for the elections whose names start with {@code prefix}. */
  public CandidateGroup(String prefix) {
    this.prefix = prefix;
  }

  public void add(CandidateProcess candidate) {
    workers.add(candidate);
  }

  /** Records that a process was killed and has exited, which ends all of its leaderships. */
  public void killed(CandidateProcess candidateProcess, String candidate, long atNanos) {
    String evidence = "process " + candidateProcess.child().pid() + " ended";
    killedNanos.put(candidateProcess.process(), atNanos);
    faultEvents.add(new HistoryEvent.Killed(candidateProcess.process(), atNanos));
    faultEvents.add(new HistoryEvent.Fault("kill", candidateProcess.process(), evidence));
    faultEvents.add(
        new HistoryEvent.Disturbed("kill", List.of(candidate), atNanos, Long.MAX_VALUE));
  }

  /**
   * Records that all candidates were told to leave. The effects may be observed at any later time.
   */
  public void left(long fromNanos) {
    faultEvents.add(new HistoryEvent.Disturbed("leave", ALL_CANDIDATES, fromNanos, Long.MAX_VALUE));
  }

  /** The injected faults, and the pauses that the processes reported. */
  List<HistoryEvent> faultEvents() {
    List<HistoryEvent> all = new ArrayList<>(faultEvents);
    for (CandidateProcess candidate : workers) {
      candidate.lines().stream()
          .filter(CandidateProcess.event(PauseReporter.EVENT))
          .forEach(line -> all.add(PauseReporter.parse(candidate.process(), line.arguments())));
    }
    return all;
  }

  /** The leadership events that the processes reported, by election. */
  Map<String, List<HistoryEvent>> reportedEvents() {
    Map<String, List<HistoryEvent>> events = new TreeMap<>();
    for (CandidateProcess candidate : workers) {
      for (CandidateProcess.Line line : candidate.lines()) {
        event(candidate.process(), line)
            .ifPresent(e -> events.computeIfAbsent(election(line), _ -> new ArrayList<>()).add(e));
      }
    }
    return events;
  }

  private Optional<HistoryEvent> event(String process, CandidateProcess.Line line) {
    boolean isRelevant = line.arguments().size() == 3 && election(line).startsWith(prefix);
    return switch (isRelevant ? line.event() : "") {
      case "led" ->
          Optional.of(
              new HistoryEvent.Elected(process, election(line), line.token(), line.nanos()));
      case "left" ->
          Optional.of(
              new HistoryEvent.WorkReturned(process, election(line), line.token(), line.nanos()));
      case "over" ->
          Optional.of(
              new HistoryEvent.EndTold(process, election(line), line.token(), line.nanos()));
      default -> Optional.empty();
    };
  }

  private static String election(CandidateProcess.Line line) {
    return line.arguments().get(2);
  }

  /** Derives one election's leaderships from its reported events. */
  List<LeadershipRecord> leaderships(List<HistoryEvent> events) {
    Map<String, Long> ends = new TreeMap<>();
    for (HistoryEvent event : events) {
      if (event instanceof HistoryEvent.WorkReturned returned) {
        ends.put(returned.process() + " " + returned.token(), returned.atNanos());
      }
    }
    List<LeadershipRecord> leaderships = new ArrayList<>();
    for (HistoryEvent event : events) {
      if (event instanceof HistoryEvent.Elected elected) {
        Optional<Long> end =
            Optional.ofNullable(ends.get(elected.process() + " " + elected.token()))
                .or(() -> Optional.ofNullable(killedNanos.get(elected.process())));
        leaderships.add(
            new LeadershipRecord(elected.process(), elected.token(), elected.atNanos(), end));
      }
    }
    return leaderships;
  }
}
