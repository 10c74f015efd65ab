package dev.incumbent.testing;

import dev.incumbent.hosts.Ports;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.lab.servers.MysqlCommands;
import dev.incumbent.lab.servers.Readiness;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A real MariaDB or MySQL server with its own data directory and port. {@link #stop} kills it;
 * acknowledged commits are already on disk.
 */
public final class MysqlServer implements StoreServer {
  /** The user with all privileges. */
  public static final String USER = "elector";

  public static final String PASSWORD = "not-to-be-shown";

  private static final Path DIRECTORY = Path.of("target", "mysql").toAbsolutePath();
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

  private static final String INIT_SQL =
      """
      CREATE USER IF NOT EXISTS 'elector'@'%' IDENTIFIED BY 'not-to-be-shown';
      GRANT ALL ON *.* TO 'elector'@'%' WITH GRANT OPTION;
      CREATE DATABASE IF NOT EXISTS elections;
      CREATE DATABASE IF NOT EXISTS nowhere;
      """;

  private static final Map<Path, Path> TEMPLATES = new ConcurrentHashMap<>();

  private final MysqlCommands commands;
  private final String scheme;
  private final int port;
  private final Path initFile;
  private final List<String> settings;
  private Process process;

  private MysqlServer(Path program, String scheme) throws Exception {
    this(program, scheme, DIRECTORY.resolve("data-" + UUID.randomUUID()), List.of());
  }

  private MysqlServer(Path program, String scheme, Path data, List<String> settings)
      throws Exception {
    this.commands = new MysqlCommands(program, data);
    this.settings = settings;
    this.scheme = scheme;
    this.port = Ports.free();
    Files.createDirectories(DIRECTORY);
    this.initFile = Files.writeString(Files.createTempFile(DIRECTORY, "set-up", ".sql"), INIT_SQL);
    initializeData();
    this.process = serve();
  }

  /** Starts MariaDB, with URLs for the MariaDB driver. */
  public static MysqlServer mariadb() throws Exception {
    return new MysqlServer(ServerProgram.MARIADBD.path(), "mariadb");
  }

  /** Starts MariaDB, with URLs for the MySQL driver. */
  public static MysqlServer mysql() throws Exception {
    return new MysqlServer(ServerProgram.MARIADBD.path(), "mysql");
  }

  /** Starts MySQL, with URLs for the MySQL driver. */
  public static MysqlServer realMysql() throws Exception {
    return new MysqlServer(ServerProgram.MYSQLD.path(), "mysql");
  }

  /** Starts MariaDB or MySQL in a new data directory, with options that apply to every start. */
  public static MysqlServer begin(ServerProgram program, Path data, List<String> options)
      throws Exception {
    String scheme = program == ServerProgram.MARIADBD ? "mariadb" : "mysql";
    return new MysqlServer(program.path(), scheme, data, options);
  }

  /** Copies a template data directory, because initializing one takes many seconds. */
  private void initializeData() throws Exception {
    Path template = TEMPLATES.computeIfAbsent(commands.program(), MysqlServer::newTemplate);
    run(List.of("cp", "-a", template.toString(), commands.data().toString()));
    // MySQL keeps its UUID there, which must differ between servers.
    Files.deleteIfExists(commands.data().resolve("auto.cnf"));
  }

  private static Path newTemplate(Path program) {
    Path template = DIRECTORY.resolve("template-" + UUID.randomUUID());
    try {
      run(new MysqlCommands(program, template).initialize());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return template;
  }

  private static void run(List<String> command) throws IOException {
    if (start(command).onExit().join().exitValue() != 0) {
      throw new IllegalStateException(command + " failed: see " + DIRECTORY);
    }
  }

  public boolean isMariadb() {
    return commands.isMariadb();
  }

  private Process serve(String... options) throws Exception {
    List<String> command = commands.server(port);
    command.addAll(
        List.of(
            "--skip-name-resolve",
            "--pid-file=pid",
            "--innodb-buffer-pool-size=16M",
            "--loose-mysqlx=OFF",
            "--skip-log-bin",
            "--init-file=" + initFile));
    command.addAll(settings);
    command.addAll(List.of(options));
    Process started = start(command);
    if (Readiness.await(started::isAlive, () -> Readiness.acceptsJdbc(url()), START_TIMEOUT)) {
      return started;
    }
    started.destroyForcibly();
    throw new IllegalStateException(commands.program() + " did not start: see " + DIRECTORY);
  }

  private static Process start(List<String> command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command);
    // A server deletes other servers' temporary tables if it shares their directory.
    builder.environment().put("TMPDIR", Files.createTempDirectory(DIRECTORY, "tmp").toString());
    return builder
        .redirectErrorStream(true)
        .redirectOutput(Redirect.appendTo(DIRECTORY.resolve("server.log").toFile()))
        .start();
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public String url(int clientPort) {
    return url(clientPort, "elections") + "&user=" + USER + "&password=" + PASSWORD;
  }

  /**
   * Returns the URL, without credentials, of the database {@code elections} or of the empty
   * database {@code nowhere}. TLS is disabled because tests inspect the traffic.
   */
  public String url(int clientPort, String database) {
    String withoutTls =
        scheme.equals("mariadb")
            ? "sslMode=disable"
            : "sslMode=DISABLED&allowPublicKeyRetrieval=true";
    return "jdbc:" + scheme + "://127.0.0.1:" + clientPort + "/" + database + "?" + withoutTls;
  }

  @Override
  public void stop() {
    process.destroyForcibly().onExit().join();
  }

  @Override
  public void start() throws Exception {
    process = serve();
  }

  /** Pauses the server. Its port still accepts connections. */
  public void stall() {
    ProcessSignals.send("STOP", process.pid());
  }

  public void resume() {
    ProcessSignals.send("CONT", process.pid());
  }

  /** Shuts the server down cleanly and starts it with further command-line options. */
  public void restartWith(String... options) throws Exception {
    process.destroy();
    process.waitFor();
    process = serve(options);
  }
}
