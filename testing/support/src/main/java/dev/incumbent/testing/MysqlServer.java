package dev.incumbent.testing;

import dev.incumbent.hosts.Ports;
import dev.incumbent.kit.store.StoreServer;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * A real MariaDB or MySQL, in a folder and on a port of its own. To stop it is to kill it: what it
 * has answered is on its disk.
 */
public final class MysqlServer implements StoreServer {
  /** Who may do everything there. */
  public static final String USER = "elector";

  public static final String PASSWORD = "not-to-be-shown";

  private static final Path FOLDER = Path.of("target", "mysql").toAbsolutePath();
  private static final int LOOKS = 1_200;

  private static final String SET_UP =
      """
      CREATE USER IF NOT EXISTS 'elector'@'%' IDENTIFIED BY 'not-to-be-shown';
      GRANT ALL ON *.* TO 'elector'@'%' WITH GRANT OPTION;
      CREATE DATABASE IF NOT EXISTS elections;
      CREATE DATABASE IF NOT EXISTS nowhere;
      """;

  private final Path program;
  private final String scheme;
  private final Path data = FOLDER.resolve("data-" + UUID.randomUUID());
  private final int port;
  private Process process;

  private MysqlServer(Path program, String scheme) throws Exception {
    this.program = program;
    this.scheme = scheme;
    this.port = Ports.free();
    Files.createDirectories(FOLDER);
    Files.writeString(FOLDER.resolve("set-up.sql"), SET_UP);
    makeData();
    this.process = serve();
  }

  /** MariaDB, by its own driver. */
  public static MysqlServer mariadb() throws Exception {
    return new MysqlServer(ServerProgram.MARIADBD.path(), "mariadb");
  }

  /** MariaDB, by MySQL's driver. */
  public static MysqlServer mysql() throws Exception {
    return new MysqlServer(ServerProgram.MARIADBD.path(), "mysql");
  }

  /** MySQL, by its own driver. */
  public static MysqlServer realMysql() throws Exception {
    return new MysqlServer(ServerProgram.MYSQLD.path(), "mysql");
  }

  private void makeData() throws Exception {
    List<String> command = new ArrayList<>();
    if (isMariadb()) {
      command.add("mariadb-install-db");
      command.add("--no-defaults");
      command.add("--auth-root-authentication-method=normal");
      command.add("--skip-test-db");
    } else {
      command.add(program.toString());
      command.add("--no-defaults");
      command.add("--initialize-insecure");
    }
    command.add("--datadir=" + data);
    command.add("--user=" + System.getProperty("user.name"));
    if (start(command).waitFor() != 0) {
      throw new IllegalStateException("no data folder could be made: see " + FOLDER);
    }
  }

  public boolean isMariadb() {
    return program.endsWith("mariadbd");
  }

  private Process serve(String... options) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                program.toString(),
                "--no-defaults",
                "--datadir=" + data,
                "--user=" + System.getProperty("user.name"),
                "--port=" + port,
                "--bind-address=127.0.0.1",
                "--skip-name-resolve",
                // Beside the data: the path of a socket may not be long.
                "--socket=socket",
                "--pid-file=pid",
                "--innodb-buffer-pool-size=16M",
                "--loose-mysqlx=OFF",
                "--skip-log-bin",
                "--init-file=" + FOLDER.resolve("set-up.sql")));
    command.addAll(List.of(options));
    Process started = start(command);
    for (int i = 0; i < LOOKS && started.isAlive(); i++) {
      try {
        DriverManager.getConnection(url()).close();
        return started;
      } catch (SQLException e) {
        TimeUnit.MILLISECONDS.sleep(50);
      }
    }
    started.destroyForcibly();
    throw new IllegalStateException(program + " did not start: see " + FOLDER);
  }

  private static Process start(List<String> command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command);
    // A server deletes the temporary tables of others that it finds.
    builder.environment().put("TMPDIR", Files.createTempDirectory(FOLDER, "tmp").toString());
    return builder
        .redirectErrorStream(true)
        .redirectOutput(Redirect.appendTo(FOLDER.resolve("server.log").toFile()))
        .start();
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public String url(int at) {
    return url(at, "elections") + "&user=" + USER + "&password=" + PASSWORD;
  }

  /**
   * The URL of a database, {@code elections} or the empty {@code nowhere}, for whoever gives a
   * user. Without TLS: the tests look into what is sent.
   */
  public String url(int at, String database) {
    String plain =
        scheme.equals("mariadb")
            ? "sslMode=disable"
            : "sslMode=DISABLED&allowPublicKeyRetrieval=true";
    return "jdbc:" + scheme + "://127.0.0.1:" + at + "/" + database + "?" + plain;
  }

  @Override
  public void stop() {
    process.destroyForcibly().onExit().join();
  }

  @Override
  public void start() throws Exception {
    process = serve();
  }

  /** Shuts the server down cleanly and starts it with further command-line options. */
  public void restartWith(String... options) throws Exception {
    process.destroy();
    process.waitFor();
    process = serve(options);
  }
}
