package dev.incumbent.coordinators.jdbc;

import dev.incumbent.hosts.Ports;
import dev.incumbent.kit.store.StoreServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.UUID;

/** H2 in server mode, with its files in a folder of its own. */
final class H2Server implements StoreServer {
  private final Path directory;
  private final int port;
  private org.h2.tools.Server server;

  private H2Server(Path directory, int port) throws SQLException {
    this.directory = directory;
    this.port = port;
    this.server = serve();
  }

  static H2Server begin() throws Exception {
    Path directory = Path.of("target", "h2-" + UUID.randomUUID()).toAbsolutePath();
    Files.createDirectories(directory);
    return new H2Server(directory, Ports.free());
  }

  private org.h2.tools.Server serve() throws SQLException {
    return org.h2.tools.Server.createTcpServer(
            "-tcpPort", Integer.toString(port), "-ifNotExists", "-baseDir", directory.toString())
        .start();
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public String url(int at) {
    return "jdbc:h2:tcp://127.0.0.1:" + at + "/elections;USER=sa;PASSWORD=not-to-be-shown";
  }

  @Override
  public void stop() {
    server.stop();
  }

  @Override
  public void start() throws SQLException {
    server = serve();
  }
}
