package dev.incumbent.coordinators.run;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.NodeReport;
import dev.incumbent.hosts.Ports;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.session.NodeView;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** A cluster of our own; to restart it is to restart one of its servers. */
public final class ThreeServers implements StoreServer {
  private static final int SERVERS = 3;

  private final Path folder;
  private final List<Integer> ports = new ArrayList<>();
  private final List<Integer> raftPorts = new ArrayList<>();
  private final List<Process> processes = new ArrayList<>();

  private ThreeServers(Path folder) throws IOException {
    this.folder = folder;
    for (int i = 0; i < SERVERS; i++) {
      ports.add(Ports.free());
      raftPorts.add(Ports.free());
    }
  }

  public static ThreeServers begin(Path folder) throws IOException {
    ThreeServers servers = new ThreeServers(folder);
    servers.start();
    return servers;
  }

  @Override
  public int port() {
    return ports.getFirst();
  }

  @Override
  public String url(int port) {
    return "incumbent://127.0.0.1:" + port;
  }

  @Override
  public String url() {
    return "incumbent://" + addresses();
  }

  private String addresses() {
    return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
  }

  @Override
  public void start() throws IOException {
    for (int i = 0; i < SERVERS; i++) {
      processes.add(launch(i));
    }
    for (int i = 0; i < SERVERS; i++) {
      awaitReady(i);
    }
  }

  @Override
  public void stop() {
    processes.forEach(Process::destroy);
    processes.forEach(process -> process.onExit().join());
    processes.clear();
  }

  @Override
  public void restart() throws IOException {
    processes.getFirst().destroy();
    processes.getFirst().onExit().join();
    processes.set(0, launch(0));
    awaitReady(0);
  }

  /** Sends SIGKILL to the Raft leader. */
  public void killLeader() {
    try (Coordinator client = Coordinators.connect(url(), ClientConfig.of("test"))) {
      Await.until(
          "the Raft leader is killed", () -> client.nodes().stream().anyMatch(this::killIfLeader));
    }
  }

  private boolean killIfLeader(NodeReport node) {
    if (node.view().filter(it -> it.role() == NodeView.Role.LEADER).isEmpty()) {
      return false;
    }
    int server = List.of(addresses().split(",")).indexOf(node.address());
    processes.get(server).destroyForcibly().onExit().join();
    return true;
  }

  private Process launch(int server) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("server", "--bootstrap"));
    arguments.addAll(List.of("--listen", "127.0.0.1:" + ports.get(server)));
    arguments.addAll(List.of("--raft-port", raftPorts.get(server).toString()));
    arguments.addAll(List.of("--peers", addresses()));
    arguments.addAll(List.of("--data", folder.resolve("server-" + server).toString()));
    return new ProcessBuilder(RunnableJar.line(List.of("-Xmx256m"), arguments))
        .redirectErrorStream(true)
        .redirectOutput(log(server).toFile())
        .start();
  }

  private void awaitReady(int server) {
    Path log = log(server);
    JobLog.await(() -> JobLog.read(log).contains("ready "), () -> JobLog.read(log));
  }

  private Path log(int server) {
    return folder.resolve("server-" + server + ".log");
  }
}
