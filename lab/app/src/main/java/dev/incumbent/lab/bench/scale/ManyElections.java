package dev.incumbent.lab.bench.scale;

import dev.incumbent.election.ElectionName;
import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.bench.checks.CandidateGroup;
import dev.incumbent.lab.bench.checks.CandidateGroupCheck;
import dev.incumbent.lab.bench.checks.CoordinatorRecorder;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.deployment.WorkerProcesses;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * A set of elections with a new common prefix, which one process after another leads.
 *
 * <p>Not thread-safe.
 */
final class ManyElections implements AutoCloseable {
  /** The timeout of every wait. */
  static final Duration LIMIT = Duration.ofSeconds(150);

  private static final long POLL_MILLIS = 5;

  private final int elections;
  private final String prefix;
  private final CandidateGroup candidates;
  private final WorkerProcesses workers;
  private final Optional<CoordinatorRecorder> recorder;

  private ManyElections(int elections, String prefix, Deployment deployment) {
    this.elections = elections;
    this.prefix = prefix;
    this.candidates = new CandidateGroup(prefix);
    this.workers = deployment.workers();
    this.recorder =
        deployment.watch(
            IntStream.range(0, elections).mapToObj(i -> new ElectionName(prefix + i)).toList());
  }

  /** Creates that many elections, without candidates, and starts recording their events. */
  static ManyElections of(Deployment deployment, int elections) {
    String prefix = "m" + Long.toString(System.nanoTime(), Character.MAX_RADIX) + "-";
    return new ManyElections(elections, prefix, deployment);
  }

  /** Tells a process to campaign in all elections. */
  void campaign(CandidateProcess candidate) {
    candidates.add(candidate);
    candidate.child().say("campaign " + elections + " " + prefix);
  }

  /**
   * Waits until a process prints that event for the whole set, and returns its time. Empty on a
   * timeout.
   */
  Optional<Long> await(CandidateProcess candidate, String event) throws InterruptedException {
    long startNanos = System.nanoTime();
    Predicate<CandidateProcess.Line> matches =
        line -> line.event().equals(event) && line.arguments().get(2).equals(prefix);
    Optional<CandidateProcess.Line> line = candidate.find(matches);
    while (line.isEmpty() && System.nanoTime() - startNanos < LIMIT.toNanos()) {
      if (!candidate.child().isAlive()) {
        throw new IllegalStateException(candidate.process() + " ended before it said " + event);
      }
      Thread.sleep(POLL_MILLIS);
      line = candidate.find(matches);
    }
    return line.map(CandidateProcess.Line::nanos);
  }

  /** Like {@link #await}, for an event that must not time out. */
  long require(CandidateProcess candidate, String event) throws InterruptedException {
    return await(candidate, event)
        .orElseThrow(() ->
            new IllegalStateException(
                candidate.process()
                    + " did not say "
                    + event
                    + " within "
                    + LIMIT.toSeconds()
                    + " s"));
  }

  /** Kills a process, and returns a time at which it was still alive. */
  static long kill(CandidateProcess candidate) throws InterruptedException {
    long killed = candidate.child().crash();
    if (!candidate.child().awaitEnd(LIMIT)) {
      throw new IllegalStateException(candidate.process() + " survived kill -9");
    }
    return killed;
  }

  /** Records the kill of a process whose leaderships have ended by now. */
  void killed(CandidateProcess candidateProcess, String candidate, long atNanos) {
    candidates.killed(candidateProcess, candidate, atNanos);
  }

  /** Tells a process to leave all elections, and waits until it has. */
  void leave(CandidateProcess candidate) throws InterruptedException {
    long from = System.nanoTime();
    candidate.child().say("leave");
    var _ = require(candidate, "gone");
    candidates.left(from);
  }

  /** Checks the elections' history. For a peer, only the processes' own reports are available. */
  void check() throws InterruptedException {
    workers.report(
        recorder.isPresent()
            ? recorder.get().check(candidates)
            : CandidateGroupCheck.ofReports(candidates));
  }

  @Override
  public void close() {
    recorder.ifPresent(CoordinatorRecorder::close);
  }
}
