package dev.incumbent.lab.peers;

import dev.incumbent.lab.peers.CandidateProcess.Elected;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;

/** Two candidates of one election: a leader and a standby. */
final class CandidatePair implements AutoCloseable {
  /** Builds the command line of a candidate. */
  interface Command {
    List<String> of(String election, String candidate);
  }

  private static final int CANDIDATES = 2;

  private final Command command;
  private final String election;
  private final Path log;
  private final BlockingQueue<Elected> elected = new LinkedBlockingQueue<>();
  private final List<CandidateProcess> candidates = new ArrayList<>();
  private int started;
  private Elected latest;

  CandidatePair(Command command, String election, Path log)
      throws IOException, InterruptedException {
    this.command = command;
    this.election = election;
    this.log = log;
    start();
    latest = CandidateProcess.next(elected);
    start();
  }

  private void start() throws IOException {
    started++;
    List<String> arguments = command.of(election, election + "-" + started);
    candidates.add(CandidateProcess.start(arguments, log, elected));
  }

  /**
   * Waits until both campaign, and then until a random point between two renewals. Returns the
   * leader.
   */
  CandidateProcess settle(long millis) throws IOException, InterruptedException {
    Thread.sleep(millis / 4);
    replaceDead();
    Thread.sleep(millis + ThreadLocalRandom.current().nextLong(1_000));
    // On a busy machine, the leader may have changed meanwhile.
    for (Elected next = elected.poll(); next != null; next = elected.poll()) {
      latest = next;
    }
    return latest.leader();
  }

  /** Starts a new candidate for each one that has exited. */
  void replaceDead() throws IOException {
    candidates.removeIf(it -> !it.isAlive());
    while (candidates.size() < CANDIDATES) {
      start();
    }
  }

  /** Waits until the newest candidate reports that it is queued. */
  void awaitStandby() throws IOException, InterruptedException {
    replaceDead();
    candidates.get(CANDIDATES - 1).awaitQueued();
  }

  /** Whether both candidates still run, and the first leader has not been replaced. */
  boolean isUnchanged() {
    return elected.isEmpty() && candidates.stream().allMatch(CandidateProcess::isAlive);
  }

  private long nextNanos() throws InterruptedException {
    latest = CandidateProcess.next(elected);
    return latest.nanos();
  }

  /** Measures from SIGKILL of the leader until the standby leads. */
  long crash(long settleMillis) throws IOException, InterruptedException {
    var _ = settle(settleMillis);
    return crash();
  }

  /** The same without waiting first. */
  long crash() throws InterruptedException {
    long startNanos = latest.leader().kill();
    return nextNanos() - startNanos;
  }

  /**
   * The result of a pause.
   *
   * @param nanos from SIGSTOP of the leader until the standby leads
   * @param staleBeliefNanos how long the resumed leader still believed that it led; negative if it
   *     knew immediately that it did not
   */
  record Pause(long nanos, long staleBeliefNanos) {}

  Pause pause(long settleMillis) throws IOException, InterruptedException {
    CandidateProcess leader = settle(settleMillis);
    long startNanos = System.nanoTime();
    leader.signal("STOP");
    long nanos = nextNanos() - startNanos;
    return new Pause(nanos, leader.resume());
  }

  /**
   * Measures from the end of the leader's work until the standby leads. Both must be campaigning.
   */
  long handOver() throws IOException, InterruptedException {
    long startNanos = settle(0).resign();
    return nextNanos() - startNanos;
  }

  @Override
  public void close() {
    candidates.forEach(CandidateProcess::kill);
  }
}
