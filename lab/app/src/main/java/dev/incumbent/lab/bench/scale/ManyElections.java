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
 * Many elections that one process after another leads, all of one prefix that is new.
 *
 * <p>Threads: for use by one.
 */
final class ManyElections implements AutoCloseable {
  /** How long anything is waited for. */
  static final Duration LIMIT = Duration.ofSeconds(150);

  private static final long LOOK_MILLIS = 5;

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

  /** So many elections, which nobody stands in yet and whose events are watched. */
  static ManyElections of(Deployment deployment, int elections) {
    String prefix = "m" + Long.toString(System.nanoTime(), Character.MAX_RADIX) + "-";
    return new ManyElections(elections, prefix, deployment);
  }

  /** Tells a process to stand in all. */
  void campaign(CandidateProcess candidate) {
    candidates.add(candidate);
    candidate.child().say("campaign " + elections + " " + prefix);
  }

  /** Waits for a process to say that of all; when it was so; empty if not within the limit. */
  Optional<Long> await(CandidateProcess candidate, String word) throws InterruptedException {
    long begun = System.nanoTime();
    Predicate<CandidateProcess.Line> wanted =
        line -> line.word().equals(word) && line.rest().get(2).equals(prefix);
    Optional<CandidateProcess.Line> line = candidate.find(wanted);
    while (line.isEmpty() && System.nanoTime() - begun < LIMIT.toNanos()) {
      if (!candidate.child().isAlive()) {
        throw new IllegalStateException(candidate.process() + " ended before it said " + word);
      }
      Thread.sleep(LOOK_MILLIS);
      line = candidate.find(wanted);
    }
    return line.map(CandidateProcess.Line::nanos);
  }

  /** As {@link #await}, of what has no reason to take that long. */
  long require(CandidateProcess candidate, String word) throws InterruptedException {
    return await(candidate, word)
        .orElseThrow(
            () ->
                new IllegalStateException(
                    candidate.process()
                        + " did not say "
                        + word
                        + " within "
                        + LIMIT.toSeconds()
                        + " s"));
  }

  /** Kills a process; a time at which it still lived. */
  static long kill(CandidateProcess candidate) throws InterruptedException {
    long killed = candidate.child().crash();
    if (!candidate.child().awaitEnd(LIMIT)) {
      throw new IllegalStateException(candidate.process() + " survived kill -9");
    }
    return killed;
  }

  /** What a process led that was killed then has ended by now. */
  void killed(CandidateProcess candidateProcess, String candidate, long atNanos) {
    candidates.killed(candidateProcess, candidate, atNanos);
  }

  /** Tells a process to leave all; it has when this returns. */
  void leave(CandidateProcess candidate) throws InterruptedException {
    long from = System.nanoTime();
    candidate.child().say("leave");
    var unused = require(candidate, "gone");
    candidates.left(from);
  }

  /** Judges all that happened in them: of peers what was said is all there is. */
  void judge() throws InterruptedException {
    workers.report(
        recorder.isPresent()
            ? recorder.get().judge(candidates)
            : CandidateGroupCheck.bySaid(candidates));
  }

  @Override
  public void close() {
    recorder.ifPresent(CoordinatorRecorder::close);
  }
}
