package dev.incumbent.lab.bench.failover;

import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.candidate.PausedLeaderWrite;
import dev.incumbent.lab.bench.checks.Candidates;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.driver.Workload;
import java.time.Duration;

/**
 * Pauses of the leader's process: from SIGSTOP to the new leader's work. Beside it, for how long
 * after SIGCONT the old one believes that it leads, and how many writes of it are accepted then.
 */
public final class PauseBenchmark implements Workload {
  private static final String BELIEVES = "old one believes after SIGCONT";
  private static final String ACCEPTED = "its writes accepted";
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** Until another's start is over: the old one goes on on a quiet machine. */
  private static final long PAUSE_MILLIS = 1_500;

  /** Until the old one stands again, and the next one has renewed often enough to be missed. */
  private static final long SETTLE_MILLIS = 5_000;

  @Override
  public void run(Deployment deployment, int times, Figure measured) throws InterruptedException {
    Figure believes = measured.beside(BELIEVES, "ms");
    Figure accepted = measured.beside(ACCEPTED, "writes");
    for (int i = 0; i < times; i++) {
      Candidates.Leader old = deployment.electorate().awaitLeader(0);
      long paused = deployment.pause(old);
      measured.addNanos(deployment.electorate().awaitLeader(old.token()).electedNanos() - paused);
      Thread.sleep(PAUSE_MILLIS);
      // It finds the order before it can have heard anything.
      old.candidate().child().say("try");
      long resumed = deployment.resume(old);
      believes.addNanos(Math.max(0, Candidates.awaitStop(old) - resumed));
      accepted.add(acceptedWrites(old));
      Thread.sleep(SETTLE_MILLIS);
    }
  }

  private static int acceptedWrites(Candidates.Leader old) throws InterruptedException {
    CandidateProcess.Line late =
        old.candidate()
            .await(PausedLeaderWrite.decided(old.token()), PATIENCE)
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        old.candidate().process() + " got no answer to its late write"));
    return PausedLeaderWrite.isAccepted(late) ? 1 : 0;
  }
}
