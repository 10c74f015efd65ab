package dev.incumbent.lab.bench.deployment;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.cli.dev.LocalCluster;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Ports;
import java.nio.file.Path;
import java.util.List;

/** Three {@code server} processes on loopback. */
final class OurServers implements SystemServers {
  private final LocalCluster cluster;
  private String query = "";

  /**
   * @param vm the options of their JVMs
   */
  OurServers(ChildProcesses children, Path directory, List<String> vm) {
    List<Integer> ports = Ports.free(2 * OurSystem.SERVERS);
    this.cluster =
        new LocalCluster(
            children,
            vm,
            ports.subList(0, OurSystem.SERVERS),
            ports.subList(OurSystem.SERVERS, 2 * OurSystem.SERVERS),
            directory);
  }

  /** Creates a CA in that directory, and makes the servers and their clients use TLS. */
  void requireTls(Path directory) {
    LabCredentials credentials = LabCredentials.create(directory);
    cluster.credential(credentials.node());
    query = credentials.query();
  }

  @Override
  public void start() throws InterruptedException {
    cluster.startAll();
  }

  @Override
  public long restartNanos(int server) throws InterruptedException {
    ServerStart.end(cluster.process(server));
    long begin = System.nanoTime();
    cluster.startAndAwait(server);
    return System.nanoTime() - begin;
  }

  /** Starts one again that was killed, on the data that it had; returns when it serves. */
  void startAgain(int server) throws InterruptedException {
    cluster.startAndAwait(server);
  }

  ChildProcess process(int server) {
    return cluster.process(server);
  }

  List<String> addresses() {
    return cluster.addresses();
  }

  @Override
  public String endpoints() {
    return cluster.uri() + query;
  }
}
