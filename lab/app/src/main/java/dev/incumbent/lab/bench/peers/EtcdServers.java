package dev.incumbent.lab.bench.peers;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Host;
import dev.incumbent.hosts.Ports;
import dev.incumbent.lab.bench.deployment.BenchProcesses;
import dev.incumbent.lab.bench.deployment.ServerStart;
import dev.incumbent.lab.servers.EtcdMember;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three etcd processes, on loopback or on the hosts of a network lab. */
public final class EtcdServers implements PeerServers {
  private static final int TIMEOUT_MILLIS = 2_000;

  private final ChildProcesses children;
  private final Path directory;
  private final List<String> options;
  private final List<Host> hosts;
  private final List<Integer> ports = Ports.free(2 * BenchProcesses.SERVERS);
  private final TreeMap<Integer, ChildProcess> running = new TreeMap<>();

  EtcdServers(ChildProcesses children, Path directory, List<String> options) {
    this(children, directory, options, List.of());
  }

  public EtcdServers(
      ChildProcesses children, Path directory, List<String> options, List<Host> hosts) {
    this.hosts = hosts;
    this.options = options;
    this.children = children;
    this.directory = directory;
  }

  @Override
  public void start() throws InterruptedException {
    for (int i = 0; i < BenchProcesses.SERVERS; i++) {
      start(i);
    }
    for (int i = 0; i < BenchProcesses.SERVERS; i++) {
      int server = i;
      ServerStart.await(children, process(i), () -> isHealthy(server));
    }
  }

  @Override
  public long timeRestartNanos(int server) throws InterruptedException {
    ServerStart.stop(process(server));
    long startNanos = System.nanoTime();
    start(server);
    ServerStart.await(children, process(server), () -> isHealthy(server));
    return System.nanoTime() - startNanos;
  }

  private void start(int server) {
    running.put(server, children.start(command(server), name(server), _ -> {}));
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
    return ServerStart.awaitLeader(BenchProcesses.SERVERS, this::isLeader);
  }

  @Override
  public void restart(int server) throws InterruptedException {
    long index = statusNumber(awaitLeader(), "raftIndex");
    start(server);
    ServerStart.await(
        children, process(server), () -> statusNumber(server, "raftAppliedIndex") >= index);
  }

  private List<String> command(int server) {
    String cluster =
        IntStream.range(0, BenchProcesses.SERVERS)
            .mapToObj(i -> name(i) + "=" + peerUrl(i))
            .collect(Collectors.joining(","));
    EtcdMember member =
        new EtcdMember(
            name(server),
            directory.resolve(name(server)),
            clientUrl(server),
            peerUrl(server),
            cluster);
    List<String> command = member.command("etcd");
    command.addAll(options);
    command.add("--initial-cluster-state=new");
    return hosts.isEmpty() ? command : hosts.get(server).inside(command);
  }

  @Override
  public String endpoints() {
    return IntStream.range(0, BenchProcesses.SERVERS)
        .mapToObj(this::clientUrl)
        .collect(Collectors.joining(","));
  }

  private static String name(int server) {
    return "etcd-" + (server + 1);
  }

  public String clientUrl(int server) {
    return url(server) + ports.get(server);
  }

  private String peerUrl(int server) {
    return url(server) + ports.get(BenchProcesses.SERVERS + server);
  }

  private String url(int server) {
    return "http://" + (hosts.isEmpty() ? "127.0.0.1" : hosts.get(server).address()) + ":";
  }

  /** Transfers etcd's leadership to that server, and returns when it leads. */
  public void moveLeader(int server) throws InterruptedException {
    int leader = awaitLeader();
    var _ =
        status(server)
            .map(it -> "{\"targetID\":" + it.getAsJsonObject("header").get("member_id") + "}")
            .flatMap(target -> request(leader, "/v3/maintenance/transfer-leadership", target));
    ServerStart.await(children, process(server), () -> isLeader(server));
  }

  /** A server reports itself healthy only while it sees a leader. */
  private boolean isHealthy(int server) {
    return request(server, "/health", "")
        .map(response -> response.contains("\"true\""))
        .orElse(false);
  }

  private boolean isLeader(int server) {
    return status(server)
        .filter(status -> status.has("leader"))
        .map(status ->
            status.get("leader").equals(status.getAsJsonObject("header").get("member_id")))
        .orElse(false);
  }

  /** A numeric field of a server's status, or −1 if the server does not respond. */
  public long statusNumber(int server, String name) {
    return status(server)
        .filter(status -> status.has(name))
        .map(status -> status.get(name).getAsLong())
        .orElse(-1L);
  }

  /** A server's status, which includes its own id and the leader's. */
  private Optional<JsonObject> status(int server) {
    return request(server, "/v3/maintenance/status", "{}")
        .map(response -> JsonParser.parseString(response).getAsJsonObject());
  }

  /** Sends a GET, or a POST if there is a body. Empty if the server does not respond. */
  private Optional<String> request(int server, String path, String body) {
    try {
      URLConnection connection =
          URI.create(clientUrl(server) + path).toURL().openConnection(Proxy.NO_PROXY);
      connection.setConnectTimeout(TIMEOUT_MILLIS);
      connection.setReadTimeout(TIMEOUT_MILLIS);
      if (!body.isEmpty()) {
        connection.setDoOutput(true);
        connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
      }
      try (InputStream response = connection.getInputStream()) {
        return Optional.of(new String(response.readAllBytes(), StandardCharsets.UTF_8));
      }
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
