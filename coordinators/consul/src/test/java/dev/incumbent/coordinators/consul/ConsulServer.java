package dev.incumbent.coordinators.consul;

import dev.incumbent.election.ElectionName;
import dev.incumbent.hosts.Ports;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.ServerProgram;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** A server of Consul on ports of loopback, with its files under {@code target/}. */
final class ConsulServer implements StoreServer {
  /** With this one everything is allowed where ACLs are on. */
  static final String MASTER = "6d4f2bd0-0000-4000-8000-6e6f742d7368";

  /** Of the coordinator that its URL names. */
  static final String PREFIX = "test/incumbent";

  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final Path FOLDER = Path.of("target", "consul").toAbsolutePath();

  private final Path directory;
  private final String settings;
  private final int https;
  private final int port;
  private final int rpc;
  private final int gossip;
  private String datacenter = "dc1";
  private int wan = -1;
  private Optional<Process> process = Optional.empty();

  private ConsulServer(String settings, int https) throws IOException {
    this(settings, https, Ports.free());
  }

  private ConsulServer(String settings, int https, int gossip) throws IOException {
    this.directory = Files.createDirectories(FOLDER.resolve(UUID.randomUUID().toString()));
    this.settings = settings;
    this.https = https;
    this.port = Ports.free();
    this.rpc = Ports.free();
    this.gossip = gossip;
  }

  /** One server that is its own majority. */
  static ConsulServer begin() throws Exception {
    return begin("");
  }

  /**
   * The same.
   *
   * @param settings more of Consul's, in JSON, each after a comma
   */
  static ConsulServer begin(String settings) throws Exception {
    return begin(settings, -1);
  }

  /**
   * The same.
   *
   * @param https a port for HTTPS, too; -1 for none
   */
  static ConsulServer begin(String settings, int https) throws Exception {
    ConsulServer server = new ConsulServer(", \"bootstrap\": true" + settings, https);
    server.start();
    return server;
  }

  /** The only server of a datacenter, which can join others. */
  static ConsulServer inDatacenter(String name) throws Exception {
    ConsulServer server = new ConsulServer(", \"bootstrap\": true", -1);
    server.datacenter = name;
    server.wan = Ports.free();
    server.start();
    return server;
  }

  void federateWith(ConsulServer other) throws Exception {
    run("join", "-wan", "127.0.0.1:" + other.wan);
  }

  /** Three servers that know each other. */
  static List<ConsulServer> three() throws Exception {
    int gossip = Ports.free();
    List<ConsulServer> servers = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      String together =
          ", \"bootstrap_expect\": 3, \"retry_interval\": \"1s\", \"retry_join\": [\"127.0.0.1:%d\"]"
              .formatted(gossip);
      servers.add(new ConsulServer(together, -1, i == 0 ? gossip : Ports.free()));
    }
    for (ConsulServer server : servers) {
      server.launch();
    }
    for (ConsulServer server : servers) {
      server.awaitLeader();
    }
    return servers;
  }

  Path data() {
    return directory.resolve("data");
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public String url(int at) {
    return "consul://127.0.0.1:" + at + "/" + PREFIX + "?token=" + MASTER;
  }

  @Override
  public void start() throws Exception {
    launch();
    awaitLeader();
  }

  /** Begins to start it; it may need others to find a leader. */
  void launch() throws IOException {
    String ports =
        "\"http\": %d, \"https\": %d, \"server\": %d, \"serf_lan\": %d, \"serf_wan\": %d, \"dns\": -1, \"grpc\": -1"
            .formatted(port, https, rpc, gossip, wan);
    String config =
        """
        {"server": true, "datacenter": "%s", "node_name": "node-%d", "data_dir": "%s",
         "bind_addr": "127.0.0.1", "client_addr": "127.0.0.1", "ports": {%s},
         "disable_update_check": true, "disable_remote_exec": true, "log_level": "warn",
         "limits": {"http_max_conns_per_client": 5000}, "connect": {"enabled": false},
         "performance": {"raft_multiplier": 1}%s}
        """
            .formatted(datacenter, port, directory.resolve("data"), ports, settings);
    Path file = Files.writeString(directory.resolve("config.json"), config);
    Redirect log = Redirect.appendTo(directory.resolve("log").toFile());
    ProcessBuilder agent =
        new ProcessBuilder(
            ServerProgram.CONSUL.path().toString(), "agent", "-config-file", file.toString());
    agent.environment().put("TMPDIR", directory.toAbsolutePath().toString());
    process = Optional.of(agent.redirectOutput(log).redirectError(log).start());
  }

  void awaitLeader() throws Exception {
    for (int i = 0; i < 1_200; i++) {
      if (!process.orElseThrow().isAlive()) {
        throw new IOException("Consul ended: " + Files.readString(directory.resolve("log")));
      }
      try {
        if (call("GET", "/v1/kv/any?keys&consistent", "").status() < 500) {
          return;
        }
      } catch (IOException _) {
        // It does not listen yet.
      }
      TimeUnit.MILLISECONDS.sleep(50);
    }
    throw new IOException("Consul has no leader: " + Files.readString(directory.resolve("log")));
  }

  /** Ends it as a crash does. */
  @Override
  public void stop() throws Exception {
    Process running = process.orElseThrow();
    running.destroyForcibly().waitFor();
  }

  /** Starts it without anything that it had stored. */
  void startEmpty() throws Exception {
    try (var files = Files.walk(directory.resolve("data"))) {
      for (Path file : files.sorted((a, b) -> b.compareTo(a)).toList()) {
        Files.delete(file);
      }
    }
    start();
  }

  boolean isLeader() throws Exception {
    return call("GET", "/v1/status/leader", "").body().contains(":" + rpc + "\"");
  }

  /** Saves all that it has; returns the file. */
  Path save() throws Exception {
    Path file = directory.resolve("snapshot-" + UUID.randomUUID());
    run("snapshot", "save", file.toString());
    return file;
  }

  /** Deletes a record, as somebody does by hand. */
  void delete(String prefix, ElectionName election) throws Exception {
    run("kv", "delete", new ElectionKeys(prefix + "/elections/").of(election));
  }

  void damage(String prefix, ElectionName election) throws Exception {
    run("kv", "put", new ElectionKeys(prefix + "/elections/").of(election), "foreign");
  }

  void restore(Path file) throws Exception {
    run("snapshot", "restore", file.toString());
  }

  /** Where it has its files, and those that its command line makes. */
  Path folder() {
    return directory;
  }

  /** Runs Consul's own command line; returns what it prints. */
  String run(String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of(ServerProgram.CONSUL.path().toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().put("CONSUL_HTTP_ADDR", "127.0.0.1:" + port);
    builder.environment().put("CONSUL_HTTP_TOKEN", MASTER);
    builder.environment().put("TMPDIR", directory.toAbsolutePath().toString());
    Process run = builder.redirectErrorStream(true).start();
    String printed = new String(run.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (run.waitFor() != 0) {
      throw new IOException(String.join(" ", arguments) + ": " + printed);
    }
    return printed;
  }

  /** What was answered. */
  record Answer(int status, String body) {}

  Answer call(String method, String path, String body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .header("X-Consul-Token", MASTER)
            .timeout(Duration.ofSeconds(20))
            .method(method, BodyPublishers.ofString(body))
            .build();
    var response = HTTP.send(request, BodyHandlers.ofString());
    return new Answer(response.statusCode(), response.body());
  }
}
