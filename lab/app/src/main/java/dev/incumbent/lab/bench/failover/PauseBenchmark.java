package dev.incumbent.lab.bench.failover;

import dev.incumbent.election.Revocation;
import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.candidate.PausedLeaderWrite;
import dev.incumbent.lab.bench.checks.Candidates;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.deployment.IncumbentSystem;
import dev.incumbent.lab.bench.driver.Workload;
import java.time.Duration;

/**
 * Pauses the leader's process. Measures from SIGSTOP to the start of the successor's work. It also
 * measures how long after SIGCONT the old leader believes that it leads, and how many of its writes
 * are accepted.
 *
 * <p>{@code pause} resumes the old leader 1.5 s after its successor starts, with an order to write.
 * An accepted write of Incumbent's is a violation (S-3). A competitor writes once, unfenced, if it
 * still believes that it leads.
 */
public final class PauseBenchmark implements Workload {
  private static final String STALE_BELIEF = "old one believes after SIGCONT";
  private static final String ACCEPTED = "its writes accepted";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /**
   * Long enough for the successor to finish starting, so that the old leader resumes on an idle
   * machine.
   */
  private static final long PAUSE_MILLIS = 1_500;

  /**
   * Long enough for the old leader to rejoin, and for the failure detector to learn the successor's
   * renewals.
   */
  private static final long SETTLE_MILLIS = 5_000;

  private final Revocation revocation;

  public PauseBenchmark(Revocation revocation) {
    this.revocation = revocation;
  }

  @Override
  public ComparedSystem incumbent() {
    return new IncumbentSystem(revocation);
  }

  @Override
  public long estimateMillis(ComparedSystem system, int runs) {
    return runs * (system.failoverMillis() + PAUSE_MILLIS + SETTLE_MILLIS);
  }

  @Override
  public void run(Deployment deployment, int times, Figure measured) throws InterruptedException {
    Figure staleBelief = measured.beside(STALE_BELIEF, "ms");
    Figure accepted = measured.beside(ACCEPTED, "writes");
    for (int i = 0; i < times; i++) {
      Candidates.Leader old = deployment.candidates().awaitLeader(0);
      long paused = deployment.pause(old);
      measured.addNanos(deployment.candidates().awaitLeader(old.token()).electedNanos() - paused);
      Thread.sleep(PAUSE_MILLIS);
      // Sent before SIGCONT, so that it reads the command before any message from the coordinator.
      old.candidate().child().say("try");
      long resumed = deployment.resume(old);
      staleBelief.addNanos(Math.max(0, Candidates.awaitStop(old) - resumed));
      accepted.add(acceptedWrites(old));
      Thread.sleep(SETTLE_MILLIS);
    }
  }

  private static int acceptedWrites(Candidates.Leader old) throws InterruptedException {
    CandidateProcess.Line late =
        old.candidate()
            .await(PausedLeaderWrite.isFinalOutcome(old.token()), TIMEOUT)
            .orElseThrow(() ->
                new IllegalStateException(
                    old.candidate().process() + " got no answer to its late write"));
    return PausedLeaderWrite.isAccepted(late) ? 1 : 0;
  }
}
