package dev.incumbent.lab.bench.deployment;

import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.CandidateProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The processes that a benchmark runs in addition to the candidates, at most one per name at a
 * time.
 *
 * <p>Not thread-safe.
 */
public final class WorkerProcesses {
  /** A process that leads many elections takes long to release them. */
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final Starter starter;
  private final TreeMap<String, CandidateProcess> byName = new TreeMap<>();
  private final TreeMap<String, Integer> incarnations = new TreeMap<>();
  private final List<String> violations = new ArrayList<>();

  /** Starts a worker process. */
  public interface Starter {
    /** {@code lines} receives each line of its stdout. */
    ChildProcess start(WorkerProgram program, String name, Consumer<String> lines);
  }

  public WorkerProcesses(Starter starter) {
    this.starter = starter;
  }

  /** Returns the process with that name, and starts it if it is not running. */
  public CandidateProcess get(WorkerProgram program, String name) {
    CandidateProcess existing = byName.get(name);
    if (existing != null && existing.child().isAlive() && !existing.child().isEndExpected()) {
      return existing;
    }
    CandidateProcess candidate =
        new CandidateProcess(name + "." + incarnations.merge(name, 1, Integer::sum));
    candidate.started(starter.start(program, name, candidate::addLine));
    byName.put(name, candidate);
    return candidate;
  }

  /** Adds violations, one line each, to those that {@link #stop} returns. */
  public void report(List<String> found) {
    violations.addAll(found);
  }

  /**
   * Stops all processes gracefully. Returns the violations: those passed to {@link #report}, those
   * that a process printed, and any process that did not exit.
   */
  public List<String> stop() throws InterruptedException {
    List<CandidateProcess> alive =
        byName.values().stream().filter(candidate -> candidate.child().isAlive()).toList();
    alive.forEach(candidate -> candidate.child().expectEnd());
    alive.forEach(candidate -> candidate.child().say("end"));
    for (CandidateProcess candidate : alive) {
      if (!candidate.child().awaitEnd(TIMEOUT)) {
        violations.add(candidate.process() + " did not end");
      }
    }
    byName.values().forEach(this::addReportedViolations);
    return List.copyOf(violations);
  }

  /** A session that expired because its process renewed too late is not a violation. */
  private void addReportedViolations(CandidateProcess candidate) {
    candidate.lines().stream()
        .filter(CandidateProcess.event("violated"))
        .forEach(line -> violations.add(candidate.process() + ": " + line.text()));
  }
}
