package dev.incumbent.fence.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;

/** The real broker of this JVM, in a child process on loopback. */
final class KafkaBroker {
  /** Tests that use {@link #wire} hold this resource lock. */
  static final String WIRE = "kafka wire";

  static final String PASSWORD = "not-to-be-shown";

  /** The admin client's timeout, which it also sends as a transaction timeout. */
  static final int REQUEST_MILLIS = 20_000;

  private static final Logger CLIENT_LOG = Logger.getLogger("org.apache.kafka");
  private static final String SETTINGS =
      """
      process.roles=broker,controller
      node.id=1
      controller.quorum.voters=1@127.0.0.1:%1$s
      controller.listener.names=CONTROLLER
      inter.broker.listener.name=DIRECT
      listeners=CONTROLLER://127.0.0.1:%1$s,DIRECT://127.0.0.1:%2$s,LOGIN://127.0.0.1:%3$s,WIRED://127.0.0.1:%4$s
      advertised.listeners=DIRECT://127.0.0.1:%2$s,LOGIN://127.0.0.1:%3$s,WIRED://127.0.0.1:%5$s
      listener.security.protocol.map=CONTROLLER:PLAINTEXT,DIRECT:PLAINTEXT,LOGIN:SASL_PLAINTEXT,WIRED:PLAINTEXT
      listener.name.login.sasl.enabled.mechanisms=PLAIN
      listener.name.login.plain.sasl.jaas.config=\
      org.apache.kafka.common.security.plain.PlainLoginModule required user_app="%6$s";
      authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
      super.users=User:ANONYMOUS
      log.cleaner.dedupe.buffer.size=2097152
      log.index.size.max.bytes=65536
      offsets.topic.replication.factor=1
      offsets.topic.num.partitions=1
      transaction.state.log.replication.factor=1
      transaction.state.log.num.partitions=1
      transaction.state.log.min.isr=1
      transaction.abort.timed.out.transaction.cleanup.interval.ms=500
      broker.session.timeout.ms=120000
      """;

  private static KafkaBroker shared;

  final int port = StoreServer.freePort();
  final int loginPort = StoreServer.freePort();

  /** Leads to a listener that advertises this proxy, so that clients cannot bypass it. */
  final TcpProxy wire;

  final Admin admin;

  private final String clusterId = Uuid.randomUuid().toString();
  private final List<Process> processes = new ArrayList<>();
  private final String settings;

  KafkaBroker(String more) throws Exception {
    CLIENT_LOG.setLevel(Level.SEVERE);
    int wiredPort = StoreServer.freePort();
    wire = new TcpProxy(wiredPort);
    settings =
        SETTINGS.formatted(
                StoreServer.freePort(), port, loginPort, wiredPort, wire.port(), PASSWORD)
            + more;
    serve(settings, port);
    Map<String, Object> client = new HashMap<>(settings(port));
    client.put("request.timeout.ms", REQUEST_MILLIS);
    admin = Admin.create(client);
    // Also creates the transaction log, which delays the first transaction by seconds.
    admin.describeCluster().nodes().get();
    admin.fenceProducers(List.of("warm-up")).all().get();
  }

  void addSecondBroker() throws Exception {
    int own = StoreServer.freePort();
    String overrides =
        """

        process.roles=broker
        node.id=2
        listeners=DIRECT://127.0.0.1:%1$s
        advertised.listeners=DIRECT://127.0.0.1:%1$s
        """;
    serve(settings + overrides.formatted(own), own);
    Await.until("it has joined", () -> admin.describeCluster().nodes().get().size() == 2);
  }

  void stop() {
    admin.close(Duration.ZERO);
    wire.close();
    processes.forEach(Process::destroyForcibly);
  }

  private void serve(String properties, int at) throws Exception {
    Path directory =
        Files.createTempDirectory(Files.createDirectories(Path.of("target")), "kafka")
            .toAbsolutePath();
    Path data = directory.resolve("data");
    String text = properties + "\nlog.dirs=" + data;
    String file = Files.writeString(directory.resolve("broker.properties"), text).toString();
    Path log = directory.resolve("broker.log");
    Process format = start(log, "kafka.tools.StorageTool", "format", "-t", clusterId, "-c", file);
    assertThat(format.waitFor()).as(Files.readString(log)).isZero();
    Process broker = start(log, "kafka.Kafka", file);
    processes.add(broker);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> destroy(broker, data)));
    Await.until(
        "the broker listens",
        () -> {
          assertThat(broker.isAlive()).as("the broker runs: see " + log).isTrue();
          return listens(at);
        });
  }

  static synchronized KafkaBroker shared() throws Exception {
    if (shared == null) {
      shared = new KafkaBroker("");
    }
    return shared;
  }

  /** Returns the settings of a producer of strings. */
  static Map<String, Object> settings(int port) {
    String strings = "org.apache.kafka.common.serialization.StringSerializer";
    return Map.of(
        "bootstrap.servers",
        "127.0.0.1:" + port,
        "key.serializer",
        strings,
        "value.serializer",
        strings,
        "enable.metrics.push",
        false);
  }

  /** Returns the command that runs a class of the tests' class path. */
  static ProcessBuilder java(String... arguments) {
    return javaWith(System.getProperty("java.class.path"), arguments);
  }

  static ProcessBuilder javaWith(String classPath, String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    command.addAll(List.of("-cp", classPath));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command);
  }

  private static Process start(Path log, String... arguments) throws IOException {
    return java(arguments).redirectErrorStream(true).redirectOutput(log.toFile()).start();
  }

  private static boolean listens(int port) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException _) {
      return false;
    }
  }

  private static void destroy(Process broker, Path data) {
    broker.destroyForcibly().onExit().join();
    try (Stream<Path> files = Files.walk(data)) {
      files.sorted(Comparator.reverseOrder()).forEach(it -> it.toFile().delete());
    } catch (IOException _) {
      // They are below target/.
    }
  }
}
