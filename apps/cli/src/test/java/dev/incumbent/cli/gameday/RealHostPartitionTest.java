package dev.incumbent.cli.gameday;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.cli.ClassArchive;
import dev.incumbent.cli.DevOnHosts;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Host;
import dev.incumbent.hosts.Lab;
import dev.incumbent.hosts.Shell;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@code gameday partition} inside a node's network namespace, with the default coordinator
 * address. The nodes use TLS and listen on every address. Host {@code a} resolves its own name to
 * 127.0.1.1, as Debian does.
 */
@Tag("cli")
@Tag("long")
@Timeout(300)
@ExtendWith(ClassArchive.class)
class RealHostPartitionTest {
  private static final String MAIN = "dev.incumbent.cli.Main ";
  private static final Duration PATIENCE = Duration.ofSeconds(90);
  private static final List<Host> hosts = new ArrayList<>();

  @TempDir static Path directory;

  private static Lab lab;
  private static Host a;
  private static Host b;

  /** A process, and the lines that it has printed. */
  private record Run(ChildProcess process, List<String> lines) {
    void await(String text) {
      Await.until(
          () -> text + " in " + lines, () -> lines.toString().contains(text) || !process.isAlive());
      assertThat(lines.toString()).as("the output on host " + process.name()).contains(text);
    }

    String output() throws InterruptedException {
      assertThat(process.awaitEnd(PATIENCE)).isTrue();
      process.onSilence().join();
      assertThat(process.exitCode()).as(lines.toString()).isZero();
      return String.join("\n", lines);
    }
  }

  @BeforeAll
  static void start() throws Exception {
    DevOnHosts.requireLab();
    lab = Lab.open();
    List.of("a", "b", "c").forEach(name -> hosts.add(lab.host(name)));
    a = hosts.get(0);
    b = hosts.get(1);
    Shell.run(command(a, MAIN + "certs init " + certs("")));
    List<Run> nodes = new ArrayList<>();
    for (Host host : hosts) {
      StringBuilder names = new StringBuilder("127.0.0.1 localhost " + Shell.run("uname", "-n"));
      for (Host named : hosts) {
        boolean debian = host.equals(a) && named.equals(a);
        names.append("\n" + (debian ? "127.0.1.1" : named.address()) + " " + named);
      }
      Files.writeString(directory.resolve(host + ".hosts"), names + "\n");
      String server =
          "server --listen %s:7480 --bind 0.0.0.0 --peers a:7480,b:7480,c:7480 --data %s"
              + " --raft-port %d --bootstrap --credential %s";
      Path data = directory.resolve(host.name());
      nodes.add(
          java(host, MAIN + server.formatted(host, data, 7600 + nodes.size(), certs("node.pem"))));
    }
    nodes.forEach(node -> node.await("ready"));
    for (Host host : List.of(a, b)) {
      java(host, MAIN + "run nightly --ttl 60s --as on-" + host + " -- sleep 600");
    }
    Await.until(() -> {
      String shown = Shell.ask(command(a, MAIN + "show nightly --json")).text();
      return List.of("on-a", "on-b", "\"promoted\":true").stream().allMatch(shown::contains);
    });
  }

  @AfterAll
  static void stop() {
    if (lab != null) {
      lab.close();
    }
  }

  @BeforeEach
  void makeTheFirstNodeTheRaftLeader() {
    Await.until(() -> Shell.ask(command(a, MAIN + "member move-leader a:7480")).ok());
  }

  @Test
  void s10_aHealthyClusterIsClean() throws Exception {
    String report = partition(a, "--pause 8s").output();

    assertThat(report)
        .contains("nodes: 3,", "drop the Raft traffic between node a:7480 and b:7480, c:7480")
        .contains("reported that it has no quorum", "the partitioned node returned")
        .containsPattern("reconnected: node a:7480; [1-9][0-9]* packets were dropped");
    assertThat(filters(a)).doesNotContain("incumbent-");
  }

  @Test
  void sparesOtherConnectionsAndHealsWhenItsProcessGroupIsKilled() throws Exception {
    String bystander = Bystander.class.getName();
    List.of(java(a, bystander), java(b, bystander)).forEach(server -> server.await("listening"));
    List<Run> clients = List.of(java(a, bystander + " b"), java(a, bystander + " localhost"));
    clients.forEach(client -> client.process().say("before"));
    clients.forEach(client -> client.await("before"));
    Run gameday = partition(a, "--pause 10m");
    Await.until(() -> filters(a).contains("-A OUTPUT -j incumbent-"));

    clients.forEach(client -> client.process().say("during"));

    clients.forEach(client -> client.await("during"));
    assertThat(filters(a)).contains("DROP");

    Shell.run("sh", "-c", "kill -s KILL -- -" + gameday.process().pid());

    Await.until(() -> !filters(a).contains("incumbent-"));
  }

  @Test
  void healsAtThePlannedTimeEvenIfTheGameDayIsStopped() {
    Run gameday = partition(b, "--node b:7480");
    Await.until(() -> filters(b).contains("-A OUTPUT -j incumbent-"));

    gameday.process().signal("STOP");

    Await.until(() -> !filters(b).contains("incumbent-"));
    assertThat(gameday.process().isStopped()).isTrue();
    gameday.process().signal("KILL");
  }

  @Test
  void statusCountsANodeOnceWhicheverAddressReachedIt() throws Exception {
    JsonObject status =
        JsonParser.parseString(java(a, MAIN + "status --json").output()).getAsJsonObject();

    assertThat(status.getAsJsonArray("nodes").asList())
        .extracting(node -> node.getAsJsonObject().get("address").getAsString())
        .containsExactly("a:7480", "b:7480", "c:7480");
  }

  private static Run partition(Host host, String options) {
    return java(host, MAIN + "gameday partition --election nightly --yes --json " + options);
  }

  private static String filters(Host host) {
    return Shell.ask(host.inside(List.of("iptables", "-w", "-S"))).text();
  }

  /** Starts a JVM on the host, in a process group of its own. */
  private static Run java(Host host, String call) {
    List<String> lines = new CopyOnWriteArrayList<>();
    List<String> command = new ArrayList<>(List.of("setsid"));
    command.addAll(jvm(host, call));
    Path log = directory.resolve(host + ".log");
    return new Run(host.start(command, Map.of(), log, lines::add), lines);
  }

  private static List<String> command(Host host, String call) {
    return host.inside(jvm(host, call));
  }

  private static List<String> jvm(Host host, String call) {
    String names = "-Djdk.net.hosts.file=" + directory.resolve(host + ".hosts");
    List<String> command = new ArrayList<>(List.of("env"));
    if (!call.startsWith(MAIN + "server") && !call.startsWith(MAIN + "certs")) {
      command.add("INCUMBENT_CREDENTIAL=" + certs("admin.pem"));
    }
    command.addAll(
        ChildProcesses.javaCommand(
            System.getProperty("java.class.path"),
            List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", names),
            List.of(call.split(" ", -1))));
    return command;
  }

  private static Path certs(String file) {
    return directory.resolve("certs").resolve(file);
  }

  /** Without arguments, an echo server. With a host, its client, on stdin and stdout. */
  static final class Bystander {
    private static final int PORT = 5432;

    public static void main(String[] arguments) throws IOException {
      if (arguments.length == 0) {
        try (ServerSocket server = new ServerSocket(PORT)) {
          System.out.println("listening");
          Socket socket = server.accept();
          socket.getInputStream().transferTo(socket.getOutputStream());
        }
        return;
      }
      try (Socket socket = new Socket(arguments[0], PORT)) {
        for (int next = System.in.read(); next >= 0; next = System.in.read()) {
          socket.getOutputStream().write(next);
          System.out.print(new String(socket.getInputStream().readNBytes(1), UTF_8));
        }
      }
    }
  }
}
