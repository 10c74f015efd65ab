package dev.incumbent.lab.bench.deployment;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.cli.dev.LocalCluster;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Ports;
import java.nio.file.Path;
import java.util.List;

/** Three {@code server} processes on loopback. */
final class IncumbentServers implements SystemServers {
  private final LocalCluster cluster;
  private String query = "";

  IncumbentServers(ChildProcesses children, Path directory, List<String> jvmOptions) {
    List<Integer> ports = Ports.free(2 * BenchProcesses.SERVERS);
    this.cluster =
        new LocalCluster(
            children,
            jvmOptions,
            ports.subList(0, BenchProcesses.SERVERS),
            ports.subList(BenchProcesses.SERVERS, 2 * BenchProcesses.SERVERS),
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
  public long timeRestartNanos(int server) throws InterruptedException {
    ServerStart.stop(cluster.process(server));
    long startNanos = System.nanoTime();
    cluster.startAndAwait(server);
    return System.nanoTime() - startNanos;
  }

  /** Restarts a killed server on its existing data, and returns when it is ready. */
  void restart(int server) throws InterruptedException {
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
