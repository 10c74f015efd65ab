package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/** A real Kafka broker of the version that Spring Boot manages, in a child process on loopback. */
final class TestBroker implements AutoCloseable {
  private static final String SETTINGS =
      """
      process.roles=broker,controller
      node.id=1
      controller.quorum.voters=1@127.0.0.1:%1$s
      controller.listener.names=CONTROLLER
      listeners=CONTROLLER://127.0.0.1:%1$s,PLAINTEXT://127.0.0.1:%2$s
      advertised.listeners=PLAINTEXT://127.0.0.1:%2$s
      log.dirs=%3$s
      log.cleaner.enable=false
      log.index.size.max.bytes=65536
      offsets.topic.replication.factor=1
      offsets.topic.num.partitions=1
      transaction.state.log.replication.factor=1
      transaction.state.log.num.partitions=1
      transaction.state.log.min.isr=1
      group.initial.rebalance.delay.ms=200
      broker.session.timeout.ms=120000
      """;

  private final int port = StoreServer.freePort();
  private final Process process;

  TestBroker(Path directory) throws Exception {
    String settings = SETTINGS.formatted(StoreServer.freePort(), port, directory.resolve("data"));
    String file = Files.writeString(directory.resolve("broker.properties"), settings).toString();
    Path log = directory.resolve("broker.log");
    String id = Uuid.randomUuid().toString();
    Process format = java(log, "kafka.tools.StorageTool", "format", "-t", id, "-c", file);
    assertThat(format.waitFor()).as(Files.readString(log)).isZero();
    process = java(log, "kafka.Kafka", file);
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    Await.until("the broker listens", this::listens);
  }

  /** Runs a class of the tests' class path. Without a configuration, Logback would log at DEBUG. */
  static Process java(Path log, String... arguments) throws IOException {
    Path logback = Files.writeString(log.resolveSibling("logback.xml"), "<configuration/>");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    command.add("-Dlogback.configurationFile=" + logback);
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(log.toFile())
        .start();
  }

  String address() {
    return "127.0.0.1:" + port;
  }

  private boolean listens() {
    assertThat(process.isAlive()).as("the broker runs").isTrue();
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
