package dev.incumbent.lab.bench.deployment;

import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.CandidateProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * One side's processes beside its candidates, one a name at a time.
 *
 * <p>Threads: for use by one.
 */
public final class WorkerProcesses {
  /** One that leads much has much to give back. */
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final Starter starter;
  private final TreeMap<String, CandidateProcess> byName = new TreeMap<>();
  private final TreeMap<String, Integer> incarnations = new TreeMap<>();
  private final List<String> violations = new ArrayList<>();

  /** Starts a process. */
  public interface Starter {
    /** Starts one; {@code lines} is handed what it says. */
    ChildProcess start(WorkerProgram program, String name, Consumer<String> lines);
  }

  public WorkerProcesses(Starter starter) {
    this.starter = starter;
  }

  /** The process of that name, started if none lives. */
  public CandidateProcess get(WorkerProgram program, String name) {
    CandidateProcess before = byName.get(name);
    if (before != null && before.child().isAlive() && !before.child().isEndExpected()) {
      return before;
    }
    CandidateProcess candidate =
        new CandidateProcess(name + "." + incarnations.merge(name, 1, Integer::sum));
    candidate.started(starter.start(program, name, candidate::said));
    byName.put(name, candidate);
    return candidate;
  }

  /** What was found wrong before the end, a line each: {@link #end} tells it, too. */
  public void report(List<String> wrong) {
    violations.addAll(wrong);
  }

  /**
   * Ends all in good order. What was wrong, a line each: what was reported, what a process said
   * itself, and which of them did not end.
   */
  public List<String> end() throws InterruptedException {
    List<CandidateProcess> living =
        byName.values().stream().filter(candidate -> candidate.child().isAlive()).toList();
    living.forEach(candidate -> candidate.child().expectEnd());
    living.forEach(candidate -> candidate.child().say("end"));
    for (CandidateProcess candidate : living) {
      if (!candidate.child().awaitEnd(PATIENCE)) {
        violations.add(candidate.process() + " did not end");
      }
    }
    byName.values().forEach(this::addSaid);
    return List.copyOf(violations);
  }

  /** A session that ended because its process was late to renew it is no violation. */
  private void addSaid(CandidateProcess candidate) {
    candidate.lines().stream()
        .filter(CandidateProcess.word("violated"))
        .forEach(line -> violations.add(candidate.process() + ": " + line.text()));
  }
}
