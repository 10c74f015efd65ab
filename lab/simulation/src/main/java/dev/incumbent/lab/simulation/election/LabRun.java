package dev.incumbent.lab.simulation.election;

import dev.incumbent.lab.simulation.election.ElectionTrace.Event;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import java.util.List;

/**
 * One run of the election lab. The same arguments give the same run, on every machine.
 *
 * @param termName what the algorithm calls the number of a leadership, such as "ballot"
 */
public record LabRun(
    String termName, int nodes, Quorums quorums, List<Event> events, Findings findings) {
  public LabRun {
    events = List.copyOf(events);
  }

  /**
   * Plays a failure against an algorithm. It hits the leader 10 to 11 s into the run.
   *
   * @throws IllegalArgumentException if the failure does not apply to the algorithm, or the
   *     algorithm requires a fence
   */
  public static LabRun play(Algorithm algorithm, boolean fenced, FailureMode failure, long seed) {
    if (algorithm.whyNot(failure).isPresent() || !(fenced || algorithm.runsUnfenced())) {
      throw new IllegalArgumentException(
          "the lab has no cell for " + algorithm + ", " + failure + ", fenced: " + fenced);
    }
    Testbed testbed = algorithm.testbed(seed, fenced, failure);
    ElectionTrace trace = testbed.trace();
    long atMillis = SeededRandom.of(seed, "failure").between(10_000, 11_000);
    trace
        .scheduler()
        .at(atMillis * Scheduler.MILLI, () -> failure.inject(testbed, lastElected(trace)));
    testbed.run();
    return checked(algorithm.termName(), Testbed.CANDIDATES, Quorums.SINGLE, trace);
  }

  /** Pauses a fenced model's first leader between its election and its claim of the store. */
  public static LabRun claimLate(Algorithm algorithm, long seed) {
    ModelTestbed model = algorithm.model(seed, /* fenced= */ true, /* randomTimeouts= */ true);
    model.beforeFirstClaim(node -> FailureMode.pause(model, node));
    model.run();
    return checked(algorithm.termName(), Testbed.CANDIDATES, Quorums.SINGLE, model.trace());
  }

  /** Promotes a second writer by a claim on some replicas, while the first one keeps writing. */
  public static LabRun promoteByQuorum(Quorums quorums, long seed) {
    return checked(
        "token", QuorumPromotion.WRITERS, quorums, new QuorumPromotion(seed, quorums).run());
  }

  /** The events of these kinds, in order. */
  public List<Event> eventsOf(ElectionTrace.Kind... kinds) {
    List<ElectionTrace.Kind> wanted = List.of(kinds);
    return events.stream().filter(event -> wanted.contains(event.kind())).toList();
  }

  private static LabRun checked(String termName, int nodes, Quorums quorums, ElectionTrace trace) {
    List<Event> events = trace.events();
    return new LabRun(termName, nodes, quorums, events, TraceChecker.check(events, quorums));
  }

  private static int lastElected(ElectionTrace trace) {
    return trace.events().stream()
        .filter(event -> event.kind() == ElectionTrace.Kind.ELECTED)
        .reduce((_, later) -> later)
        .orElseThrow(() -> new IllegalStateException("no leader was elected before the failure"))
        .node();
  }
}
