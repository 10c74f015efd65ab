package dev.incumbent.testing;

import dev.incumbent.hosts.Ports;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** A real PgBouncer in transaction mode, with one connection to the server that all share. */
public final class PgBouncer implements AutoCloseable {
  private static final Path FOLDER = Path.of("target", "pgbouncer").toAbsolutePath();
  private static final int LOOKS = 600;

  private final Process process;
  private final int port;

  private PgBouncer(Process process, int port) {
    this.process = process;
    this.port = port;
  }

  /**
   * Starts one.
   *
   * @param server the port of the PostgreSQL behind it
   */
  public static PgBouncer before(int server) throws Exception {
    Path program = ServerProgram.PGBOUNCER.path();
    Files.createDirectories(FOLDER);
    int port = Ports.free();
    Path settings = FOLDER.resolve(UUID.randomUUID() + ".ini");
    // It refuses to serve as root.
    String user = System.getProperty("user.name").equals("root") ? "user = nobody\n" : "";
    Files.writeString(
        settings,
        """
        [databases]
        * = host=127.0.0.1 port=%d user=postgres
        [pgbouncer]
        listen_addr = 127.0.0.1
        listen_port = %d
        unix_socket_dir =
        auth_type = any
        pool_mode = transaction
        default_pool_size = 1
        %s"""
            .formatted(server, port, user));
    Process process =
        new ProcessBuilder(program.toString(), settings.toString())
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(FOLDER.resolve("pooler.log").toFile()))
            .start();
    PgBouncer pooler = new PgBouncer(process, port);
    pooler.awaitReady();
    return pooler;
  }

  private void awaitReady() throws Exception {
    for (int i = 0; i < LOOKS && process.isAlive(); i++) {
      try {
        new Socket(InetAddress.getLoopbackAddress(), port).close();
        return;
      } catch (IOException e) {
        TimeUnit.MILLISECONDS.sleep(50);
      }
    }
    close();
    throw new IllegalStateException("PgBouncer did not start: see " + FOLDER);
  }

  public int port() {
    return port;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
