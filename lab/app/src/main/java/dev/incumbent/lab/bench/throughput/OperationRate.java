package dev.incumbent.lab.bench.throughput;

import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.driver.RateWorkload;
import java.time.Duration;
import java.util.List;

/**
 * Measures the operations per second of clients in the leader's process. Each client has one
 * operation in flight.
 *
 * <p>{@code writes} has one key and one outstanding write per thread. Incumbent's writes are
 * fenced, and each answer must be the key's next version (S-9). The competitors' writes are
 * unconditional. {@code cycles} gives each thread an uncontended election. ZooKeeper uses {@code
 * InterProcessMutex}, its faster recipe.
 *
 * <p>In a profile of {@code writes} on two processors, one write passed through about ten server
 * threads. They blocked 16 times and used 0.8 ms of CPU, and the disk got 2.1 flushes. Over half of
 * the allocation was in Ratis. TLS cost 5 to 34 % of the rate: a write waits for four records,
 * whose cipher takes 24 to 44 µs each without the optimizing compiler.
 *
 * @param command the stdin command that selects the operation
 */
public record OperationRate(String command, int clients) implements RateWorkload {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @Override
  public long sliceMillis() {
    return clients == 1 ? 500 : 1_000;
  }

  @Override
  public List<CandidateProcess> awaitClients(Deployment deployment) throws InterruptedException {
    return List.of(deployment.candidates().awaitLeader(0).candidate());
  }

  @Override
  public Completed runSlice(List<CandidateProcess> processes, long millis)
      throws InterruptedException {
    CandidateProcess.Line line =
        execute(processes.getFirst(), command + " " + clients + " " + millis);
    return new Completed(line.token(), line.nanos());
  }

  /**
   * Has the leader's process execute that command for one run, and returns its {@code did} line.
   */
  public static CandidateProcess.Line runOnce(
      CandidateProcess candidate, String command, int clients) throws InterruptedException {
    return execute(candidate, command + " " + clients + " " + RUN_MILLIS);
  }

  private static CandidateProcess.Line execute(CandidateProcess candidate, String line)
      throws InterruptedException {
    int previousResults = resultCount(candidate);
    candidate.child().say(line);
    return awaitResult(candidate, previousResults);
  }

  private static int resultCount(CandidateProcess candidate) {
    return (int) candidate.lines().stream().filter(CandidateProcess.event("did")).count();
  }

  private static CandidateProcess.Line awaitResult(CandidateProcess candidate, int previousResults)
      throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (resultCount(candidate) == previousResults) {
      candidate
          .find(CandidateProcess.event("failed"))
          .ifPresent(failed -> {
            throw new IllegalStateException(
                candidate.process() + " failed: " + String.join(" ", failed.arguments()));
          });
      if (System.nanoTime() > deadline || !candidate.child().isAlive()) {
        throw new IllegalStateException(
            candidate.process() + " did not do what it was told: it leads no more, or that failed");
      }
      Thread.sleep(10);
    }
    return candidate.find(CandidateProcess.event("did")).orElseThrow();
  }
}
