package dev.incumbent.cli;

import static dev.incumbent.cli.CommandProcesses.assertFailed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.hosts.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A node as a process that must not start: code 2, one object that says why, no stack trace. */
@Tag("cli")
@Timeout(240)
@Execution(ExecutionMode.CONCURRENT)
@ExtendWith(ClassArchive.class)
class ServerRefusalsTest {
  /** Of a file of the log; its first entry begins there. */
  private static final int HEADER_BYTES = 8;

  @TempDir Path directory;
  private CommandProcesses commands;
  private List<Integer> ports = List.of();

  @BeforeEach
  void setUp() {
    ports = Ports.free(6);
    commands = new CommandProcesses(directory, "incumbent://127.0.0.1:" + ports.getFirst());
  }

  @AfterEach
  void stopAll() {
    commands.close();
  }

  private String address(int node) {
    return "127.0.0.1:" + ports.get(node);
  }

  /** How a node is started; {@code raft} is the number of its second port. */
  private String[] server(int node, int raft, String data, String... more) {
    String[] call = {
      "server",
      "--json",
      "--listen=" + address(node),
      "--raft-port=" + ports.get(raft),
      "--data=" + directory.resolve(data)
    };
    return Stream.of(call, more).flatMap(Arrays::stream).toArray(String[]::new);
  }

  private CommandProcesses.Running started(String[] server) throws InterruptedException {
    CommandProcesses.Running running = commands.start(List.of(), server);
    assertThat(running.line()).contains("\"ready\":");
    return running;
  }

  private static void stop(CommandProcesses.Running running, String signal) throws Exception {
    running.child().signal(signal);
    assertThat(running.child().awaitEnd(CommandProcesses.PATIENCE)).isTrue();
  }

  private void refused(String[] server, String... words) throws Exception {
    CommandLineRun run = commands.run(server);
    assertThat(run.err()).contains(words);
    assertFailed(run, ExitCode.BAD_INPUT, "rejected");
  }

  @Test
  void refusesPortsInUse() throws Exception {
    try (ServerSocket front = new ServerSocket(ports.get(0), 1, InetAddress.getLoopbackAddress());
        ServerSocket raft = new ServerSocket(ports.get(1), 1, InetAddress.getLoopbackAddress())) {
      String inUse = "in use";
      refused(server(0, 2, "a", "--bootstrap"), inUse, "\"value\":\"" + address(0) + "\"");
      refused(server(2, 1, "b", "--bootstrap"), inUse, "127.0.0.1:" + raft.getLocalPort());
      assertThat(front.isBound()).isTrue();
    }
  }

  /** The address is reserved for documentation. The node only tries to bind it. */
  @Test
  void reportsAMissingAddressAndLeavesItsDirectoryUsable() throws Exception {
    String missing = "203.0.113.77";
    String cause = "no network interface has this address: wait until it is assigned";
    String certs = directory.resolve("certs").toString();
    assertThat(CommandLineRun.of("certs", "init", certs).exitCode()).isZero();
    String tls = "--credential=" + Path.of(certs, "node.pem");

    refused(server(0, 1, "data", "--bootstrap", tls, "--bind=" + missing), missing, cause);
    refused(server(0, 1, "data", "--bootstrap", "--http=" + missing + ":9480"), "--http", cause);

    stop(started(server(0, 1, "data", "--bootstrap", tls)), "TERM");
  }

  @Test
  void rejectsTheDirectoryOfAnotherNodeOrCluster() throws Exception {
    CommandProcesses.Running node = started(server(0, 1, "data", "--bootstrap"));
    refused(server(2, 3, "data"), "is in use by process " + node.child().pid());
    stop(node, "TERM");

    refused(server(2, 3, "data"), "belongs to node", "at " + address(0));
    String peers = "--peers=" + address(0) + "," + address(2) + "," + address(3);
    refused(server(0, 1, "data", peers), "with the nodes [" + address(0) + "], not [");
    refused(server(0, 1, "none"), "is empty", "--bootstrap");
    refused(server(0, 1, "none", "--bootstrap", peers.replaceFirst(",[^,]*$", "")), "2 nodes");
  }

  /** It is given the folder of its own past: peers know a later start. */
  @Test
  void s11_rejectsACopyOfItsOwnDirectory() throws Exception {
    String peers = "--peers=" + address(0) + "," + address(1) + "," + address(2);
    CommandProcesses.Running first = commands.start(List.of(), node(0, peers));
    CommandProcesses.Running second = commands.start(List.of(), node(1, peers));
    CommandProcesses.Running third = commands.start(List.of(), node(2, peers));
    for (CommandProcesses.Running node : List.of(first, second, third)) {
      assertThat(node.line()).contains("\"ready\":");
    }
    stop(third, "TERM");
    copy(directory.resolve("n2"), directory.resolve("copy"));
    stop(started(node(2, peers)), "TERM");
    copy(directory.resolve("copy"), directory.resolve("n2"));

    refused(node(2, peers), "copy");
  }

  private String[] node(int number, String peers) {
    return server(number, number + 3, "n" + number, "--bootstrap", peers);
  }

  /** Leaves no other file in the target, such as a newer segment of the log. */
  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> all = Files.walk(Files.createDirectories(to))) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        if (!Files.exists(from.resolve(to.relativize(file)))) {
          Files.delete(file);
        }
      }
    }
    try (Stream<Path> all = Files.walk(from)) {
      for (Path file : all.toList()) {
        Path target = to.resolve(from.relativize(file).toString());
        if (Files.isDirectory(file)) {
          Files.createDirectories(target);
        } else {
          Files.copy(file, target, StandardCopyOption.REPLACE_EXISTING);
        }
      }
    }
  }

  @Test
  void cutsOffATornLastEntryWithOneLineAndRefusesAnyOtherDamage() throws Exception {
    CommandProcesses.Running whole = started(server(0, 1, "data", "--bootstrap"));
    assertThat(commands.run("run", "orders", "--", "true").exitCode()).isZero();
    awaitQuiet();
    stop(whole, "KILL");
    Path log = newestLog();
    byte[] bytes = Files.readAllBytes(log);
    Files.write(log, Arrays.copyOf(bytes, end(bytes) - 3));
    refused(server(0, 1, "data"), "had committed entry");
    // An entry that a power loss tears is not recorded as committed.
    Files.delete(directory.resolve("data/raft.committed"));
    CommandProcesses.Running torn = started(server(0, 1, "data"));
    assertThat(
            commands
                .said(torn)
                .lines()
                .filter(l -> l.contains("is incomplete; truncated the file")))
        .hasSize(1);
    stop(torn, "KILL");

    Path damaged = logs().getFirst();
    byte[] again = Files.readAllBytes(damaged);
    again[HEADER_BYTES + 9] ^= 1;
    Files.write(damaged, again);
    refused(server(0, 1, "data"), damaged.getFileName() + " is damaged at byte " + HEADER_BYTES);
  }

  @Test
  void backsUpTheDirectoryOfAKilledNodeButNotOfARunningOne() throws Exception {
    CommandProcesses.Running node = started(server(0, 1, "data", "--bootstrap"));
    assertThat(commands.run("run", "orders", "--", "true").exitCode()).isZero();
    String file = directory.resolve("backup").toString();
    String[] backup = {"backup", file, "--data=" + directory.resolve("data"), "--json"};
    refused(backup, "is in use by process");
    stop(node, "KILL");

    assertThat(commands.run(backup).out()).contains("\"term\":", "\"index\":");
    assertThat(commands.run("restore", file, "--data=" + directory.resolve("new")).out())
        .contains("1 elections, last token 1");
  }

  /** Killed within a write, the node would leave a torn entry of its own. */
  private void awaitQuiet() throws Exception {
    int before = 0;
    for (int now = end(Files.readAllBytes(newestLog())); now != before; ) {
      before = now;
      Thread.sleep(500);
      now = end(Files.readAllBytes(newestLog()));
    }
  }

  private Path newestLog() throws IOException {
    List<Path> logs = logs();
    return logs.getLast();
  }

  /** The files of the log, the oldest first: each term begins another. */
  private List<Path> logs() throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve("data/raft"))) {
      return files
          .filter(f -> f.getFileName().toString().matches("log_(inprogress_)?\\d+(-\\d+)?"))
          .sorted(Comparator.comparingLong(ServerRefusalsTest::firstIndex))
          .toList();
    }
  }

  private static long firstIndex(Path log) {
    return Long.parseLong(log.getFileName().toString().replaceAll("log_(inprogress_)?|-.*", ""));
  }

  /** Behind the last entry there is nothing but space for more. */
  private static int end(byte[] bytes) {
    int end = bytes.length;
    while (bytes[end - 1] == 0) {
      end--;
    }
    return end;
  }
}
