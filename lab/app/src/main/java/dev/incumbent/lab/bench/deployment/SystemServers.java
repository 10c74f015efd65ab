package dev.incumbent.lab.bench.deployment;

/** The servers of a compared system. */
public interface SystemServers {
  /** Starts the servers, and returns when all are ready. */
  void start() throws InterruptedException;

  /**
   * Stops a server gracefully and restarts it on its existing data.
   *
   * @return the time from the start of its process until it is ready
   */
  long timeRestartNanos(int server) throws InterruptedException;

  /** The servers' addresses, in the format that the candidate's program accepts. */
  String endpoints();

  /** The endpoints with which a client sends its requests directly to the leading server. */
  default String leaderEndpoints() throws InterruptedException {
    return endpoints();
  }
}
