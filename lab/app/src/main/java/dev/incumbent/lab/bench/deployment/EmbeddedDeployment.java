package dev.incumbent.lab.bench.deployment;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Ports;
import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.bench.candidate.BenchReplica;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Incumbent candidates with embedded nodes: server n is the process in slot n. */
final class EmbeddedDeployment extends RecordingDeployment {
  static final List<String> JVM_OPTIONS =
      Stream.concat(BenchProcesses.SERVER_JVM_OPTIONS.stream(), Stream.of(BenchProcesses.QUIET))
          .toList();

  private final Path directory;
  private final List<String> addresses;
  private final List<Integer> raftPorts;

  private EmbeddedDeployment(Path directory, List<String> addresses, List<Integer> raftPorts) {
    super(directory, new ChildProcesses(directory), addresses);
    this.directory = directory;
    this.addresses = addresses;
    this.raftPorts = raftPorts;
  }

  static EmbeddedDeployment open(Path directory) throws InterruptedException {
    List<Integer> ports = Ports.free(2 * BenchProcesses.SERVERS);
    List<String> addresses =
        ports.stream().limit(BenchProcesses.SERVERS).map(port -> "127.0.0.1:" + port).toList();
    List<Integer> raftPorts = ports.subList(BenchProcesses.SERVERS, ports.size());
    EmbeddedDeployment deployment = new EmbeddedDeployment(directory, addresses, raftPorts);
    try {
      deployment.start();
      return deployment;
    } catch (InterruptedException | RuntimeException e) {
      deployment.close();
      throw e;
    }
  }

  /** The nodes start with the candidates. */
  @Override
  void startServers() {}

  @Override
  ChildProcess startCandidate(int slot, String name, CandidateProcess candidate) {
    List<String> mainAndArgs =
        List.of(
            BenchReplica.class.getName(),
            name,
            addresses.get(slot),
            raftPorts.get(slot).toString(),
            directory.resolve(name).toString(),
            String.join(",", addresses));
    return children().java(name, JVM_OPTIONS, mainAndArgs, candidate::addLine);
  }

  @Override
  public ChildProcess server(int server) {
    return candidates().active().get(server).child();
  }

  @Override
  public ServerCrash crashServer(int server) throws InterruptedException {
    pauseNodeMonitor();
    return killSlot(server);
  }

  /**
   * The observer lost its node too, and may see the old leadership end after the next has started.
   * The kill's window therefore lasts until the node has caught up.
   */
  @Override
  public void restartServer(int server) throws InterruptedException {
    restart(server);
    awaitCaughtUp(server);
    recordKillWindow(server);
  }

  @Override
  public long timeRestartNanos(int server) {
    throw new UnsupportedOperationException("a node ends with its candidate's process");
  }
}
