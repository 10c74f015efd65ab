package dev.incumbent.lab.bench.agent;

import dev.incumbent.cli.Main;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.cli.http.LocalUsers;
import dev.incumbent.election.Revocation;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Ports;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.deployment.IncumbentSystem;
import dev.incumbent.lab.bench.deployment.SystemServers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;

/** The built-in cluster, with candidates that use either agents or the Java client. */
record AgentSystem(boolean usesAgents) implements ComparedSystem {
  /** The JVM options that the launcher chooses for {@code agent}. */
  private static final List<String> JVM_OPTIONS =
      List.of("-XX:TieredStopAtLevel=1", "-Xms32m", "-Xmn8m");

  private static final IncumbentSystem CLUSTER = new IncumbentSystem(Revocation.AFTER_LEASE);

  /** An agent that is listening. */
  record Started(ChildProcess process, String url) {}

  static Started startAgent(ChildProcesses children, String coordinator)
      throws InterruptedException {
    int port = Ports.free();
    String address = "127.0.0.1:" + port;
    List<String> mainAndArgs =
        List.of(
            Main.class.getName(),
            "agent",
            "--http",
            address,
            "--coordinator",
            coordinator,
            "--grace",
            "0s");
    // As in a pod, so the candidates send no token.
    List<String> command = new ArrayList<>(List.of("env", LocalUsers.VARIABLE + "=true"));
    String classPath = System.getProperty("java.class.path");
    command.addAll(ChildProcesses.javaCommand(classPath, JVM_OPTIONS, mainAndArgs));
    ChildProcess process = children.start(command, "agent-" + port, _ -> {});
    while (process.isAlive()) {
      try {
        new Socket(InetAddress.getLoopbackAddress(), port).close();
        return new Started(process, "http://" + address + "/v1/candidacies");
      } catch (IOException _) {
        TimeUnit.MILLISECONDS.sleep(50);
      }
    }
    throw new IllegalStateException(
        "the agent did not start: " + children.lastWords(process.name()));
  }

  @Override
  public String name() {
    return usesAgents ? "agent" : "java";
  }

  @Override
  public SortedMap<String, String> settings() {
    SortedMap<String, String> settings = CLUSTER.settings();
    settings.put("fence", "none");
    settings.put(
        "candidates",
        usesAgents
            ? "in the benchmark's JVM, over HTTP; agents: " + String.join(" ", JVM_OPTIONS)
            : "in the benchmark's JVM, each with its own client");
    return settings;
  }

  @Override
  public Deployment open(Path directory) {
    throw new UnsupportedOperationException("the agent's benchmarks start their own candidates");
  }

  @Override
  public SystemServers servers(ChildProcesses children, Path directory) {
    return CLUSTER.servers(children, directory);
  }
}
