package dev.incumbent.lab.bench.checks;

import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Observation;
import dev.incumbent.history.HistoryEvent;
import dev.incumbent.history.HistoryFile;
import dev.incumbent.lab.CoordinatorEventRecorder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Observes many elections on the built-in cluster, records their grants and ends, and checks the
 * candidates' reports against them.
 *
 * <p>Not thread-safe.
 */
public final class CoordinatorRecorder implements AutoCloseable {
  private static final int MAX_ELECTIONS_PER_OBSERVATION = 1_000;

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final long POLL_MILLIS = 200;

  private final Path file;
  private final Path nodes;
  private final HistoryFile history;
  private final List<Observation> observations = new ArrayList<>();

  /**
   * Starts recording.
   *
   * @param file a new file for the observed events
   * @param nodes the history file with the nodes' pauses and Raft terms
   */
  public CoordinatorRecorder(
      Path file, Path nodes, Elections elections, List<ElectionName> watched) {
    this.file = file;
    this.nodes = nodes;
    this.history = new HistoryFile(file);
    for (int from = 0; from < watched.size(); from += MAX_ELECTIONS_PER_OBSERVATION) {
      int to = Math.min(from + MAX_ELECTIONS_PER_OBSERVATION, watched.size());
      observations.add(
          elections.observe(watched.subList(from, to), CoordinatorEventRecorder.to(history)));
    }
  }

  /** Returns the violations in the observed and the reported events, one line each. */
  public List<String> check(CandidateGroup candidates) throws InterruptedException {
    Set<Long> reportedTokens = new TreeSet<>();
    candidates
        .reportedEvents()
        .values()
        .forEach(events ->
            candidates
                .leaderships(events)
                .forEach(leadership -> reportedTokens.add(leadership.token())));
    List<HistoryEvent> nodeEvents =
        HistoryFile.read(nodes).stream()
            .filter(e -> e instanceof HistoryEvent.Silent || e instanceof HistoryEvent.RaftTerm)
            .toList();
    return CandidateGroupCheck.of(candidates, awaitGrants(reportedTokens), nodeEvents);
  }

  /** The observer's stream may lag behind the processes' pipes. */
  private List<HistoryEvent> awaitGrants(Set<Long> reportedTokens) throws InterruptedException {
    long startNanos = System.nanoTime();
    while (true) {
      List<HistoryEvent> observed = HistoryFile.read(file);
      if (CandidateGroupCheck.granted(observed).containsAll(reportedTokens)
          || System.nanoTime() - startNanos > TIMEOUT.toNanos()) {
        return observed;
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  @Override
  public void close() {
    observations.forEach(Observation::close);
    history.close();
  }
}
