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
 * Records what our coordinator tells an observer of many elections, and judges by it.
 *
 * <p>Threads: for use by one.
 */
public final class CoordinatorRecorder implements AutoCloseable {
  /** An observation is of so many elections at most. */
  private static final int AT_A_TIME = 1_000;

  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final long LOOK_MILLIS = 200;

  private final Path file;
  private final Path nodes;
  private final HistoryFile history;
  private final List<Observation> observations = new ArrayList<>();

  /**
   * Records from now on.
   *
   * @param file to record to, a new one
   * @param nodes where it is recorded how the nodes are
   */
  public CoordinatorRecorder(
      Path file, Path nodes, Elections elections, List<ElectionName> watched) {
    this.file = file;
    this.nodes = nodes;
    this.history = new HistoryFile(file);
    for (int from = 0; from < watched.size(); from += AT_A_TIME) {
      int to = Math.min(from + AT_A_TIME, watched.size());
      observations.add(
          elections.observe(watched.subList(from, to), CoordinatorEventRecorder.to(history)));
    }
  }

  /** What was wrong, a line each, by what was seen and by what a crowd said. */
  public List<String> judge(CandidateGroup candidates) throws InterruptedException {
    Set<Long> led = new TreeSet<>();
    candidates
        .said()
        .values()
        .forEach(said -> candidates.spells(said).forEach(spell -> led.add(spell.token())));
    List<HistoryEvent> ofNodes =
        HistoryFile.read(nodes).stream()
            .filter(e -> e instanceof HistoryEvent.Silent || e instanceof HistoryEvent.RaftTerm)
            .toList();
    return CandidateGroupCheck.of(candidates, awaitGrants(led), ofNodes);
  }

  /** The observer's stream may lag behind the processes' pipes. */
  private List<HistoryEvent> awaitGrants(Set<Long> led) throws InterruptedException {
    long begun = System.nanoTime();
    while (true) {
      List<HistoryEvent> observed = HistoryFile.read(file);
      if (CandidateGroupCheck.granted(observed).containsAll(led)
          || System.nanoTime() - begun > PATIENCE.toNanos()) {
        return observed;
      }
      Thread.sleep(LOOK_MILLIS);
    }
  }

  @Override
  public void close() {
    observations.forEach(Observation::close);
    history.close();
  }
}
