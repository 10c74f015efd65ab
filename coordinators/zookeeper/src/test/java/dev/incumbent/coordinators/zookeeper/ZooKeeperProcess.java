package dev.incumbent.coordinators.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.incumbent.testing.Await;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.zookeeper.client.FourLetterWordMain;

/** A child JVM, with this ZooKeeper version or with one that the build copies into target. */
final class ZooKeeperProcess implements AutoCloseable {
  static final String CURRENT = "";

  final Process process;
  private final Path log;

  ZooKeeperProcess(String version, Path log, String... arguments) throws IOException {
    Stream<String> jars =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1));
    if (!version.equals(CURRENT)) {
      jars =
          Stream.concat(
              Stream.of("zookeeper-", "zookeeper-jute-")
                  .map(it -> "target/older-versions/" + it + version + ".jar"),
              jars.filter(it -> !new File(it).getName().matches("zookeeper-.*jar")));
    }
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx128m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp"));
    command.add(jars.collect(Collectors.joining(File.pathSeparator)));
    command.addAll(List.of(arguments));
    this.log = log;
    process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
  }

  /** Starts a standalone server on loopback. */
  static ZooKeeperProcess server(
      String version, Path directory, int port, String settings, String... options)
      throws Exception {
    Path config =
        Files.writeString(
            directory.resolve("zoo.cfg"),
            "dataDir=%s\nclientPort=%d\nclientPortAddress=127.0.0.1\nadmin.enableServer=false\n%s"
                .formatted(directory.resolve("data"), port, settings));
    List<String> arguments = new ArrayList<>(List.of(options));
    arguments.addAll(List.of("org.apache.zookeeper.server.ZooKeeperServerMain", config.toString()));
    ZooKeeperProcess server =
        new ZooKeeperProcess(
            version, directory.resolve("server.log"), arguments.toArray(String[]::new));
    Await.until("the server has started", () -> !server.process.isAlive() || serves(port));
    if (!server.process.isAlive()) {
      throw new AssertionError(server.output());
    }
    return server;
  }

  private static boolean serves(int port) throws Exception {
    try {
      return FourLetterWordMain.send4LetterWord("127.0.0.1", port, "srvr").contains("Mode:");
    } catch (IOException _) {
      return false;
    }
  }

  /** Waits for the end of the process. */
  String output() throws IOException {
    Await.until("the process has ended", () -> !process.isAlive());
    return new String(Files.readAllBytes(log), UTF_8);
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
