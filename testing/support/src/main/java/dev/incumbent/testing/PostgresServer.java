package dev.incumbent.testing;

import dev.incumbent.hosts.Ports;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.lab.servers.PostgresCommands;
import dev.incumbent.lab.servers.Readiness;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A real PostgreSQL server, run from the installed binaries with its own data directory and port.
 * It stops when this JVM exits for any reason.
 */
public final class PostgresServer implements StoreServer {
  private static final Path DIRECTORY = Path.of("target", "postgres").toAbsolutePath();
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

  /**
   * Stops the server with the signal named on stdin, or immediately when stdin closes because this
   * JVM has exited. It runs in its own session, so that it survives whatever kills the JVM.
   */
  private static final String WATCHDOG_SCRIPT =
      """
      exec 3<&0
      "$@" 3<&- &
      server=$!
      (read -r signal; kill -"${signal:-QUIT}" $server) <&3 &
      wait $server
      kill $! 2>/dev/null
      """;

  private static final List<String> SETTINGS =
      List.of(
          "max_connections=300",
          "shared_buffers=16MB",
          // A test that needs durable commits overrides this.
          "synchronous_commit=off");

  private static Optional<Path> template = Optional.empty();

  private final Path data;
  private final int port;
  private final List<String> settings;
  private Process watchdog;

  private PostgresServer(Path data, List<String> settings) throws Exception {
    this.data = data;
    this.port = Ports.free();
    this.settings = settings;
    this.watchdog = serve();
  }

  public static PostgresServer begin() throws Exception {
    return begin(List.of());
  }

  /**
   * Starts a server with additional settings.
   *
   * @param settings each as {@code name=value}
   */
  public static PostgresServer begin(List<String> settings) throws Exception {
    return new PostgresServer(copyOfTemplate(), settings);
  }

  /** The same, in a data directory that does not exist yet. */
  public static PostgresServer begin(Path data, List<String> settings) throws Exception {
    return new PostgresServer(copyOfTemplate(data), settings);
  }

  /** Starts a streaming standby with {@code name} as its {@code application_name}. */
  public PostgresServer standby(String name) throws Exception {
    Path copy = copyOfTemplate();
    Files.createFile(copy.resolve("standby.signal"));
    String primary =
        "host=127.0.0.1 port=%s user=postgres application_name=%s".formatted(port, name);
    return new PostgresServer(copy, List.of("primary_conninfo=" + primary));
  }

  /** Starts an independent server with this one's current data. It receives no later changes. */
  public PostgresServer lagging() throws Exception {
    return baseBackup(newDataDirectory());
  }

  /** Starts a streaming standby from a base backup, which also works after a promotion. */
  public PostgresServer standbyFromBackup() throws Exception {
    return standbyFromBackup(newDataDirectory());
  }

  /** The same, in a data directory that does not exist yet. */
  public PostgresServer standbyFromBackup(Path data) throws Exception {
    return baseBackup(data, "--write-recovery-conf", "--no-sync");
  }

  private PostgresServer baseBackup(Path copy, String... options) throws Exception {
    String source = "host=127.0.0.1 port=%s user=postgres".formatted(port);
    List<String> command =
        commands()
            .program(
                "pg_basebackup", "--pgdata=" + copy, "--dbname=" + source, "--checkpoint=fast");
    command.addAll(List.of(options));
    run(command);
    return new PostgresServer(copy, settings);
  }

  private static Path newDataDirectory() {
    return DIRECTORY.resolve("data-" + UUID.randomUUID());
  }

  private static Path copyOfTemplate() throws Exception {
    return copyOfTemplate(newDataDirectory());
  }

  /** Copies a template data directory, which is faster than running {@code initdb} again. */
  private static synchronized Path copyOfTemplate(Path copy) throws Exception {
    if (template.isEmpty()) {
      Path initialized = newDataDirectory();
      run(commands().initialize(initialized));
      template = Optional.of(initialized);
    }
    run(List.of("cp", "-a", template.orElseThrow().toString(), copy.toString()));
    return copy;
  }

  private static PostgresCommands commands() {
    return new PostgresCommands(ServerProgram.INITDB.path());
  }

  private static void run(List<String> command) throws Exception {
    if (start(command).waitFor() != 0) {
      throw new IllegalStateException(command + " failed: see " + DIRECTORY);
    }
  }

  private static Process start(List<String> command) throws IOException {
    Files.createDirectories(DIRECTORY);
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(Redirect.appendTo(DIRECTORY.resolve("server.log").toFile()))
        .start();
  }

  private Process serve() throws Exception {
    List<String> command = new ArrayList<>(List.of("setsid", "sh", "-c", WATCHDOG_SCRIPT, "guard"));
    command.addAll(commands().server(data));
    command.addAll(PostgresCommands.listeningOn("127.0.0.1", port));
    for (List<String> each : List.of(SETTINGS, settings)) {
      each.forEach(setting -> command.addAll(List.of("-c", setting)));
    }
    Process started = start(command);
    if (Readiness.await(started::isAlive, () -> Readiness.acceptsJdbc(url()), START_TIMEOUT)) {
      return started;
    }
    started.getOutputStream().close();
    throw new IllegalStateException("PostgreSQL did not start: see " + DIRECTORY);
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public String url(int clientPort) {
    return "jdbc:postgresql://127.0.0.1:"
        + clientPort
        + "/postgres?user=postgres&password=not-to-be-shown";
  }

  /** Performs a fast shutdown, which disconnects clients cleanly. */
  @Override
  public void stop() throws Exception {
    stopWith("INT");
  }

  @Override
  public void start() throws Exception {
    watchdog = serve();
  }

  /** Crashes the server and starts it again. Acknowledged commits are already on disk. */
  @Override
  public void restart() throws Exception {
    stopWith("QUIT");
    start();
  }

  /** Crashes the server if it is running, and deletes its data. */
  public void destroy() throws Exception {
    if (watchdog.isAlive()) {
      stopWith("QUIT");
    }
    run(List.of("rm", "-rf", data.toString()));
  }

  private void stopWith(String signal) throws Exception {
    try (OutputStream stdin = watchdog.getOutputStream()) {
      stdin.write((signal + "\n").getBytes(StandardCharsets.US_ASCII));
    }
    watchdog.waitFor();
  }
}
