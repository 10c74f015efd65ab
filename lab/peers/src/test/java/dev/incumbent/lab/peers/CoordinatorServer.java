package dev.incumbent.lab.peers;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.hosts.Ports;
import dev.incumbent.lab.servers.Readiness;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One coordinator server in its own process, which exits when its stdin closes.
 *
 * @param url the URL that Incumbent's candidates connect to
 */
record CoordinatorServer(Process process, int port, String url) implements AutoCloseable {
  private static final Path ROOT = Path.of("..", "..").toAbsolutePath().normalize();
  private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

  /** One class of each library that a candidate needs for a PostgreSQL fence. */
  private static final List<String> FENCE_CLASSES =
      List.of(
          Incumbent.class.getName(),
          FencedDataSource.class.getName(),
          HikariDataSource.class.getName(),
          "dev.incumbent.coordinators.jdbc.internal.ApplicationPool",
          "org.postgresql.Driver",
          "org.slf4j.Logger");

  /** The command that starts a JVM with a module's classes, tests and dependencies. */
  static List<String> java(String module, String main, String... arguments) {
    List<String> classes = new ArrayList<>();
    for (String directory : List.of("lab/peers", "lab/harness", module)) {
      classes.add(ROOT.resolve(directory).resolve("target/test-classes").toString());
      classes.add(ROOT.resolve(directory).resolve("target/classes").toString());
    }
    try {
      classes.add(Files.readString(ROOT.resolve(module).resolve("target/coordinators.cp")).strip());
    } catch (IOException e) {
      throw new IllegalStateException("run this by lab/peers/coordinators.sh", e);
    }
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m"));
    command.addAll(List.of("-cp", String.join(File.pathSeparator, classes), main));
    command.addAll(List.of(arguments));
    return command;
  }

  /** Returns a mutable copy of a JVM's command, with the libraries of a PostgreSQL fence. */
  static List<String> withFence(List<String> java) {
    List<String> command = new ArrayList<>(java);
    int classPath = command.indexOf("-cp") + 1;
    for (String name : FENCE_CLASSES) {
      try {
        var location = Class.forName(name).getProtectionDomain().getCodeSource().getLocation();
        command.set(
            classPath, command.get(classPath) + File.pathSeparator + Path.of(location.toURI()));
      } catch (ClassNotFoundException | URISyntaxException e) {
        throw new IllegalStateException("cannot locate " + name, e);
      }
    }
    return command;
  }

  /**
   * Starts the server that the module's own tests use. If it is unavailable, prints a message to
   * stderr and returns empty.
   */
  static Optional<CoordinatorServer> start(String module, String type, String method, Path log)
      throws IOException {
    List<String> command =
        java("coordinators/" + module, ServerStarter.class.getName(), type, method);
    Process process =
        new ProcessBuilder(command).redirectError(Redirect.appendTo(log.toFile())).start();
    // Not closed, because the process may print more.
    BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      String[] fields = line.split(" ", -1);
      if (fields[0].equals("serves")) {
        return Optional.of(new CoordinatorServer(process, Integer.parseInt(fields[1]), fields[2]));
      }
    }
    System.err.println("LEFT OUT: " + type + " did not start, see " + log);
    return Optional.empty();
  }

  /** Starts ZooKeeper with its sample configuration, which limits the session timeout. */
  static CoordinatorServer startZooKeeper(Path directory, Path log)
      throws IOException, InterruptedException {
    int port = Ports.free();
    Path data = Files.createTempDirectory(directory, "zookeeper");
    List<String> settings =
        List.of(
            "tickTime=2000",
            "dataDir=" + data,
            "clientPort=" + port,
            "clientPortAddress=127.0.0.1",
            "admin.enableServer=false");
    Path file = Files.write(data.resolve("zoo.cfg"), settings);
    List<String> command =
        java("lab/peers", "org.apache.zookeeper.server.ZooKeeperServerMain", file.toString());
    Redirect output = Redirect.appendTo(log.toFile());
    Process process =
        new ProcessBuilder(command).redirectOutput(output).redirectError(output).start();
    var _ = Readiness.await(process::isAlive, () -> Readiness.acceptsTcp(port), START_TIMEOUT);
    return new CoordinatorServer(process, port, "zookeeper://127.0.0.1:" + port + "/incumbent");
  }

  String address() {
    return "127.0.0.1:" + port;
  }

  @Override
  public void close() {
    try {
      process.getOutputStream().close();
    } catch (IOException e) {
      System.err.println("a server may still run: " + e);
    }
    if (url.startsWith("zookeeper:")) {
      process.destroy();
    }
    process.onExit().join();
  }
}
