package dev.incumbent.testing;

import dev.incumbent.hosts.Ports;
import dev.incumbent.lab.servers.Readiness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Pgpool-II in front of a PostgreSQL server. */
public final class Pgpool implements AutoCloseable {
  private static final String SETTINGS =
      """
      backend_clustering_mode = 'streaming_replication'
      backend_hostname0 = '127.0.0.1'
      backend_port0 = %1$s
      backend_weight0 = 1
      listen_addresses = '127.0.0.1'
      port = %2$s
      pcp_listen_addresses = ''
      sr_check_user = 'postgres'
      pool_passwd = ''
      socket_dir = '%3$s'
      unix_socket_directories = '%3$s'
      pcp_socket_dir = '%3$s'
      logdir = '%3$s'
      pid_file_name = '%3$s/pid'
      failover_on_backend_shutdown = %4$s
      """;

  private static final String STANDBY =
      """
      backend_weight0 = 0
      backend_hostname1 = '127.0.0.1'
      backend_port1 = %s
      backend_weight1 = 1
      """;

  private final Process process;
  private final String url;

  private Pgpool(Process process, String url) {
    this.process = process;
    this.url = url;
  }

  /** Starts it with {@code failover_on_backend_shutdown} set to {@code on} or {@code off}. */
  public static Pgpool start(PostgresServer server, Path directory, String failover)
      throws IOException {
    return start(server, directory, failover, "");
  }

  /** Starts it with a standby that receives every query which it can balance. */
  public static Pgpool balancing(PostgresServer primary, PostgresServer standby, Path directory)
      throws IOException {
    return start(primary, directory, "off", STANDBY.formatted(standby.port()));
  }

  private static Pgpool start(PostgresServer server, Path directory, String failover, String more)
      throws IOException {
    int port = Ports.free();
    String settings = SETTINGS.formatted(server.port(), port, directory, failover) + more;
    Path file = Files.writeString(directory.resolve("pgpool.conf"), settings);
    Path users = Files.createFile(directory.resolve("pcp.conf"));
    String program = ServerProgram.PGPOOL.path().toString();
    Process process =
        new ProcessBuilder(program, "-n", "-f", file.toString(), "-F", users.toString())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
    try {
      Await.until("Pgpool-II listens", () -> Readiness.acceptsTcp(port));
    } catch (RuntimeException | AssertionError e) {
      process.destroy();
      throw e;
    }
    return new Pgpool(process, server.url(port));
  }

  public String url() {
    return url;
  }

  /** Waits for its clients to disconnect. */
  @Override
  public void close() {
    process.destroy();
    process.onExit().join();
  }
}
