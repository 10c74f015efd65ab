package dev.incumbent.lab.bench.deployment;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Ports;
import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.bench.candidate.BenchReplica;
import java.nio.file.Path;
import java.util.List;

/** Candidates of ours that carry the coordinator's nodes: server n is the process in seat n. */
final class EmbeddedDeployment extends JudgedDeployment {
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
    List<Integer> ports = Ports.free(2 * OurSystem.SERVERS);
    List<String> addresses =
        ports.stream().limit(OurSystem.SERVERS).map(port -> "127.0.0.1:" + port).toList();
    List<Integer> raftPorts = ports.subList(OurSystem.SERVERS, ports.size());
    EmbeddedDeployment deployment = new EmbeddedDeployment(directory, addresses, raftPorts);
    try {
      deployment.start();
      return deployment;
    } catch (InterruptedException | RuntimeException e) {
      deployment.close();
      throw e;
    }
  }

  /** They come with the candidates. */
  @Override
  void startServers() {}

  @Override
  ChildProcess startCandidate(int seat, String name, CandidateProcess candidate) {
    List<String> call =
        List.of(
            BenchReplica.class.getName(),
            name,
            addresses.get(seat),
            raftPorts.get(seat).toString(),
            directory.resolve(name).toString(),
            String.join(",", addresses));
    return children().java(name, EmbeddedSystem.VM, call, candidate::said);
  }

  @Override
  public ChildProcess server(int server) {
    return electorate().seated().get(server).child();
  }

  @Override
  public ServerCrash crashServer(int server) throws InterruptedException {
    unwatchNodes();
    return killSeat(server);
  }

  /** The observer had lost its node, too, and may hear of the end after the next has begun. */
  @Override
  public void restartServer(int server) throws InterruptedException {
    startAgain(server);
    awaitCaughtUp(server);
    killSeen(server);
  }

  @Override
  public long restartNanos(int server) {
    throw new UnsupportedOperationException("a node ends with its candidate's process");
  }
}
