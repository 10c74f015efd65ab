package dev.incumbent.testing;

import dev.incumbent.hosts.Ports;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.lab.servers.EtcdMember;
import dev.incumbent.lab.servers.Readiness;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** One member of an etcd cluster on loopback, run from the installed binary. */
public final class EtcdServer implements StoreServer {
  private static final Path DIRECTORY = Path.of("target", "etcd").toAbsolutePath();
  private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

  /** The URL scheme, and additional flags for {@code etcd} and for {@code etcdctl}. */
  public record Setup(String scheme, List<String> serverFlags, List<String> clientFlags) {
    public static final Setup PLAIN = new Setup("http", List.of(), List.of());
  }

  private final Setup setup;
  private final String name;
  private final int port;
  private final int peerPort;
  private final String cluster;
  private Path data;
  private Optional<Process> process = Optional.empty();

  private EtcdServer(Setup setup, String name, int port, int peerPort, String cluster) {
    this.setup = setup;
    this.name = name;
    this.port = port;
    this.peerPort = peerPort;
    this.cluster = cluster;
    this.data = newDataDirectory();
  }

  public static EtcdServer begin() throws Exception {
    return begin(Setup.PLAIN);
  }

  public static EtcdServer begin(Setup setup) throws Exception {
    return cluster(1, setup).getFirst();
  }

  /** Starts a cluster and waits until every member is healthy. */
  public static List<EtcdServer> cluster(int members, Setup setup) throws Exception {
    List<Integer> ports = new ArrayList<>();
    List<String> peers = new ArrayList<>();
    for (int i = 0; i < members; i++) {
      ports.add(Ports.free());
      ports.add(Ports.free());
      peers.add("m" + i + "=http://127.0.0.1:" + ports.get(2 * i + 1));
    }
    List<EtcdServer> servers = new ArrayList<>();
    for (int i = 0; i < members; i++) {
      String all = String.join(",", peers);
      servers.add(new EtcdServer(setup, "m" + i, ports.get(2 * i), ports.get(2 * i + 1), all));
    }
    for (EtcdServer server : servers) {
      server.launch();
    }
    for (EtcdServer server : servers) {
      server.awaitHealth();
    }
    return servers;
  }

  private static Path newDataDirectory() {
    return DIRECTORY.resolve("data-" + UUID.randomUUID());
  }

  /** Starts the member without waiting, because it only becomes healthy with a quorum. */
  public void launch() throws IOException {
    Files.createDirectories(DIRECTORY);
    String client = setup.scheme() + "://127.0.0.1:" + port;
    String peer = "http://127.0.0.1:" + peerPort;
    EtcdMember member = new EtcdMember(name, data, client, peer, cluster);
    List<String> command = member.command(ServerProgram.ETCD.path().toString());
    command.addAll(List.of("--logger=zap", "--log-level=error"));
    command.addAll(setup.serverFlags());
    Redirect log = Redirect.appendTo(DIRECTORY.resolve("server.log").toFile());
    ProcessBuilder builder = new ProcessBuilder(command).redirectError(log).redirectOutput(log);
    builder.environment().keySet().removeIf(it -> it.startsWith("ETCD"));
    Process started = builder.start();
    process = Optional.of(started);
    // Nothing else stops the process if a test is aborted.
    Runtime.getRuntime().addShutdownHook(new Thread(started::destroyForcibly));
  }

  public void awaitHealth() throws Exception {
    Readiness.Probe<Exception> healthy = () -> tryCtl(List.of("endpoint", "health")).isPresent();
    if (!Readiness.await(() -> process.orElseThrow().isAlive(), healthy, START_TIMEOUT)) {
      throw new IllegalStateException("etcd did not start: see " + DIRECTORY + "/server.log");
    }
  }

  /** Runs {@code etcdctl} against this member and returns its output. */
  public String ctl(String... arguments) throws Exception {
    return tryCtl(List.of(arguments))
        .orElseThrow(() -> new IllegalStateException("etcdctl failed: " + List.of(arguments)));
  }

  private Optional<String> tryCtl(List<String> arguments) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(ServerProgram.ETCDCTL.path().toString(), "--endpoints=127.0.0.1:" + port));
    command.addAll(setup.clientFlags());
    command.addAll(arguments);
    Redirect log = Redirect.appendTo(DIRECTORY.resolve("etcdctl.log").toFile());
    ProcessBuilder builder = new ProcessBuilder(command).redirectError(log);
    builder.environment().keySet().removeIf(it -> it.startsWith("ETCD"));
    builder.environment().put("ETCDCTL_API", "3");
    Process run = builder.start();
    String output = new String(run.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return run.waitFor() == 0 ? Optional.of(output.strip()) : Optional.empty();
  }

  /** Saves a snapshot and returns its file. */
  public Path save() throws Exception {
    Path file = DIRECTORY.resolve("snapshot-" + UUID.randomUUID());
    ctl("snapshot", "save", file.toString());
    return file;
  }

  /** Stops the member, replaces its data with the snapshot, and starts it again. */
  public void restore(Path snapshot) throws Exception {
    stop();
    putBack(snapshot);
    start();
  }

  /** Replaces a stopped member's data with the snapshot, and leaves the member stopped. */
  public void putBack(Path snapshot) throws Exception {
    data = newDataDirectory();
    ctl(
        "snapshot",
        "restore",
        snapshot.toString(),
        "--name=" + name,
        "--data-dir=" + data,
        "--initial-cluster=" + cluster,
        "--initial-advertise-peer-urls=http://127.0.0.1:" + peerPort);
  }

  /** Pauses the process until {@link #resume}, as if its machine hung. */
  public void pause() throws Exception {
    ProcessSignals.send("STOP", process.orElseThrow().pid());
  }

  public void resume() throws Exception {
    ProcessSignals.send("CONT", process.orElseThrow().pid());
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public String url(int clientPort) {
    return "etcd://127.0.0.1:" + clientPort + "/elections";
  }

  @Override
  public void stop() throws Exception {
    process.orElseThrow().destroyForcibly().waitFor();
  }

  @Override
  public void start() throws Exception {
    launch();
    awaitHealth();
  }
}
