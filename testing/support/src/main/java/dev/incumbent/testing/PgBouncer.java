package dev.incumbent.testing;

import dev.incumbent.hosts.Ports;
import dev.incumbent.lab.servers.Readiness;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;

/** A real PgBouncer in transaction mode. */
public final class PgBouncer implements AutoCloseable {
  private static final Path DIRECTORY = Path.of("target", "pgbouncer").toAbsolutePath();
  private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

  private final Process process;
  private final int port;

  private PgBouncer(Process process, int port) {
    this.process = process;
    this.port = port;
  }

  /**
   * Starts a pooler in front of the PostgreSQL server, with one server connection for all clients.
   */
  public static PgBouncer before(int serverPort) throws Exception {
    return before(serverPort, 1);
  }

  /** Starts a pooler that uses its server connections in turn. */
  public static PgBouncer before(int serverPort, int poolSize) throws Exception {
    Path program = ServerProgram.PGBOUNCER.path();
    Files.createDirectories(DIRECTORY);
    int port = Ports.free();
    Path settings = DIRECTORY.resolve(UUID.randomUUID() + ".ini");
    // PgBouncer refuses to run as root.
    String user = System.getProperty("user.name").equals("root") ? "user = nobody\n" : "";
    Files.writeString(
        settings,
        """
        [databases]
        * = host=127.0.0.1 port=%s user=postgres
        [pgbouncer]
        listen_addr = 127.0.0.1
        listen_port = %s
        unix_socket_dir =
        auth_type = any
        pool_mode = transaction
        default_pool_size = %s
        server_round_robin = 1
        %s\
        """
            .formatted(serverPort, port, poolSize, user));
    Process process =
        new ProcessBuilder(program.toString(), settings.toString())
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(DIRECTORY.resolve("pooler.log").toFile()))
            .start();
    PgBouncer pooler = new PgBouncer(process, port);
    pooler.awaitReady();
    return pooler;
  }

  private void awaitReady() throws Exception {
    if (!Readiness.await(process::isAlive, () -> Readiness.acceptsTcp(port), START_TIMEOUT)) {
      close();
      throw new IllegalStateException("PgBouncer did not start: see " + DIRECTORY);
    }
  }

  public int port() {
    return port;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
