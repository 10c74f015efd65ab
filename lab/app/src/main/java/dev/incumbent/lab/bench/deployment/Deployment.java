package dev.incumbent.lab.bench.deployment;

import dev.incumbent.election.ElectionName;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.bench.checks.Candidates;
import dev.incumbent.lab.bench.checks.CoordinatorRecorder;
import java.util.List;
import java.util.Optional;

/**
 * The running processes of one system: three servers and three candidates.
 *
 * <p>Not thread-safe, except for {@link #close}.
 */
public interface Deployment extends AutoCloseable {
  Candidates candidates();

  /** The servers' addresses, in the format that the system's client accepts. */
  String endpoints();

  /** Asks the leader to hand over. A successor may already lead when this returns. */
  void handOver(Candidates.Leader leader) throws InterruptedException;

  /**
   * Sends SIGKILL to the leader's process, and returns a time at which it was still alive. Its slot
   * is empty until {@link #replaceCandidate}.
   */
  long kill(Candidates.Leader leader) throws InterruptedException;

  /** Starts a new process in the slot of a killed one. Call it after a successor leads. */
  void replaceCandidate(int slot);

  /** Sends SIGSTOP to the leader's process, and returns a time at which it was still running. */
  long pause(Candidates.Leader leader);

  /** Sends SIGCONT to a paused process, and returns a time at which it was still paused. */
  long resume(Candidates.Leader leader) throws InterruptedException;

  /**
   * The additional processes of a benchmark. {@link #stopAndCheck} stops them, and includes their
   * violations.
   */
  WorkerProcesses workers();

  /**
   * Starts recording the coordinator's events for these elections. Empty if the system has no such
   * events.
   */
  default Optional<CoordinatorRecorder> watch(List<ElectionName> elections) {
    return Optional.empty();
  }

  ChildProcess server(int server);

  /** Waits until a server is the coordinator's own leader, and returns its zero-based index. */
  int awaitLeadingServer() throws InterruptedException;

  /** Announces a fault of a running server, which must not excuse a lost leadership. */
  default void beforeServerFault() {}

  /** Announces that the server's fault is healed. */
  default void afterServerFault(int server) throws InterruptedException {}

  /** Sends SIGKILL to a server. */
  ServerCrash crashServer(int server) throws InterruptedException;

  /** Restarts a killed server on its existing data, and returns when it has caught up. */
  void restartServer(int server) throws InterruptedException;

  /**
   * Stops a server gracefully and restarts it on its existing data. Returns the time from the start
   * of its process until it is ready.
   *
   * @throws UnsupportedOperationException if the servers are not separate processes
   */
  long timeRestartNanos(int server) throws InterruptedException;

  /** Stops the candidates gracefully, checks all leaderships, and returns the violations. */
  List<String> stopAndCheck() throws InterruptedException;

  /** Stops every remaining process. Idempotent and thread-safe. */
  @Override
  void close();
}
