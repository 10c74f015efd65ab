package dev.incumbent.lab.bench.peers;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Ports;
import dev.incumbent.lab.bench.deployment.BenchProcesses;
import dev.incumbent.lab.bench.deployment.ServerStart;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three ZooKeeper JVMs on loopback. */
final class ZooKeeperServers implements PeerServers {
  private static final String MAIN = "org.apache.zookeeper.server.quorum.QuorumPeerMain";
  private static final String MODE = "Mode: ";
  private static final int TIMEOUT_MILLIS = 2_000;

  private final ChildProcesses children;
  private final Path directory;
  private final Path jar;
  private final List<String> settings;
  private final List<String> jvmOptions;
  private final List<Integer> ports = Ports.free(3 * BenchProcesses.SERVERS);
  private final TreeMap<Integer, ChildProcess> running = new TreeMap<>();

  ZooKeeperServers(
      ChildProcesses children,
      Path directory,
      Path jar,
      List<String> settings,
      List<String> jvmOptions) {
    this.settings = settings;
    this.children = children;
    this.directory = directory;
    this.jar = jar;
    this.jvmOptions = jvmOptions;
  }

  @Override
  public void start() throws InterruptedException {
    for (int i = 0; i < BenchProcesses.SERVERS; i++) {
      configure(i);
      start(i);
    }
    for (int i = 0; i < BenchProcesses.SERVERS; i++) {
      int server = i;
      ServerStart.await(children, process(i), () -> isReady(server));
    }
  }

  @Override
  public long timeRestartNanos(int server) throws InterruptedException {
    ServerStart.stop(process(server));
    long startNanos = System.nanoTime();
    start(server);
    ServerStart.await(children, process(server), () -> isReady(server));
    return System.nanoTime() - startNanos;
  }

  private void start(int server) {
    List<String> mainAndArgs = List.of(MAIN, file(server).toString());
    running.put(server, children.javaOn(jar, name(server), jvmOptions, mainAndArgs, _ -> {}));
  }

  @Override
  public ChildProcess process(int server) {
    ChildProcess child = running.get(server);
    if (child == null) {
      throw new IllegalArgumentException(name(server) + " was never started");
    }
    return child;
  }

  @Override
  public int awaitLeader() throws InterruptedException {
    return ServerStart.awaitLeader(
        BenchProcesses.SERVERS, server -> statusField(server, MODE).equals(Optional.of("leader")));
  }

  @Override
  public void restart(int server) throws InterruptedException {
    long zxid = lastZxid(awaitLeader());
    start(server);
    ServerStart.await(children, process(server), () -> isReady(server) && lastZxid(server) >= zxid);
  }

  private void configure(int server) {
    try {
      Path data = Files.createDirectories(directory.resolve(name(server)));
      Files.writeString(data.resolve("myid"), Integer.toString(server + 1));
      List<String> lines = new ArrayList<>(settings);
      lines.add("dataDir=" + data);
      lines.add("clientPort=" + ports.get(server));
      lines.add("clientPortAddress=127.0.0.1");
      lines.add("admin.enableServer=false");
      for (int i = 0; i < BenchProcesses.SERVERS; i++) {
        int quorum = ports.get(BenchProcesses.SERVERS + i);
        int election = ports.get(2 * BenchProcesses.SERVERS + i);
        lines.add("server." + (i + 1) + "=127.0.0.1:" + quorum + ":" + election);
      }
      Files.write(file(server), lines);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the configuration of " + name(server), e);
    }
  }

  @Override
  public String endpoints() {
    return IntStream.range(0, BenchProcesses.SERVERS)
        .mapToObj(i -> "127.0.0.1:" + ports.get(i))
        .collect(Collectors.joining(","));
  }

  private Path file(int server) {
    return directory.resolve(name(server) + ".cfg");
  }

  private static String name(int server) {
    return "zookeeper-" + (server + 1);
  }

  /** The id of a server's last transaction, or −1 if the server does not respond. */
  private long lastZxid(int server) {
    return statusField(server, "Zxid: 0x").map(hex -> Long.parseUnsignedLong(hex, 16)).orElse(-1L);
  }

  /** A server reports its mode only when it is serving. */
  private boolean isReady(int server) {
    return statusField(server, MODE).isPresent();
  }

  /** The value after that prefix in the server's response to {@code srvr}. */
  private Optional<String> statusField(int server, String prefix) {
    try (Socket socket = new Socket()) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.connect(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(server)),
          TIMEOUT_MILLIS);
      socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
      byte[] response = socket.getInputStream().readAllBytes();
      return new String(response, StandardCharsets.US_ASCII)
          .lines()
          .filter(line -> line.startsWith(prefix))
          .map(line -> line.substring(prefix.length()))
          .findFirst();
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
