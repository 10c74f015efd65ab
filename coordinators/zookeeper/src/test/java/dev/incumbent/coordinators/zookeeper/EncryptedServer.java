package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.hosts.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.server.ZooKeeperServerMain;

/** A ZooKeeper server that speaks TLS alone: a process of its own, as its settings are a JVM's. */
final class EncryptedServer implements AutoCloseable {
  private static final String PASSWORD = "changeit";

  private static final int ATTEMPTS = 5;

  private static final Path BIN = Path.of(System.getProperty("java.home"), "bin");

  private final int port;
  private final Path certificate;
  private final Process process;

  private EncryptedServer(int port, Path certificate, Process process) {
    this.port = port;
    this.certificate = certificate;
    this.process = process;
  }

  static EncryptedServer begin(Path directory) throws Exception {
    Path keys = directory.resolve("keys.p12");
    keytool(
        directory,
        "-genkeypair -keyalg EC -dname CN=localhost -ext SAN=ip:127.0.0.1 -keystore " + keys);
    Path certificate = directory.resolve("server.pem");
    keytool(directory, "-exportcert -rfc -file " + certificate + " -keystore " + keys);
    for (int i = 0; i < ATTEMPTS; i++) {
      int port = Ports.free();
      Process process = serve(directory, keys, port);
      String bound = "bound to port " + port;
      while (process.isAlive() && !Files.readString(directory.resolve("log")).contains(bound)) {
        TimeUnit.MILLISECONDS.sleep(50);
      }
      if (process.isAlive()) {
        return new EncryptedServer(port, certificate, process);
      }
      // Somebody else was faster to take the port.
    }
    throw new IOException("no server starts:\n" + Files.readString(directory.resolve("log")));
  }

  private static Process serve(Path directory, Path keys, int port) throws IOException {
    Path settings = directory.resolve("zoo.cfg");
    Files.writeString(
        settings,
        """
        dataDir=%s
        secureClientPort=%d
        secureClientPortAddress=127.0.0.1
        serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
        ssl.keyStore.location=%s
        ssl.keyStore.password=%s
        ssl.clientAuth=none
        admin.enableServer=false
        """
            .formatted(directory.resolve("data"), port, keys, PASSWORD));
    return run(
        directory,
        List.of(
            BIN.resolve("java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-Djava.io.tmpdir=" + directory.toAbsolutePath(),
            "-cp",
            System.getProperty("java.class.path"),
            ZooKeeperServerMain.class.getName(),
            settings.toString()));
  }

  private static void keytool(Path directory, String arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of(BIN.resolve("keytool").toString()));
    command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC"));
    command.addAll(List.of(arguments.split(" ", -1)));
    command.addAll(List.of("-alias", "server", "-storepass", PASSWORD));
    Process made = run(directory, command);
    if (!made.waitFor(60, TimeUnit.SECONDS) || made.exitValue() != 0) {
      throw new IOException("keytool failed: see " + directory.resolve("log"));
    }
  }

  private static Process run(Path directory, List<String> command) throws IOException {
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(directory.resolve("log").toFile()))
        .start();
  }

  String url(String query) {
    return "zookeeper://127.0.0.1:" + port + "/incumbent" + query;
  }

  /** For whoever is to trust it. */
  Path certificate() {
    return certificate;
  }

  @Override
  public void close() {
    process.destroy();
    process.onExit().join();
  }
}
