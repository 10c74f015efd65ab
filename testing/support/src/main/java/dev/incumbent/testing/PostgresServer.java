package dev.incumbent.testing;

import dev.incumbent.hosts.Ports;
import dev.incumbent.kit.store.StoreServer;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * A real PostgreSQL, as the machine has it installed, in a folder and on a port of its own. It ends
 * with this JVM, however that ends.
 */
public final class PostgresServer implements StoreServer {
  private static final Path FOLDER = Path.of("target", "postgres").toAbsolutePath();
  private static final int LOOKS = 2_400;

  /**
   * Ends the server by the signal that it is told, and at once when this JVM is gone: its stdin
   * ends then. In a session of its own it outlives what ends the JVM.
   */
  private static final String GUARD =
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
          // Whoever needs more asks for it.
          "synchronous_commit=off",
          // Files of its folder, which are nobody's to clean up.
          "dynamic_shared_memory_type=mmap");

  private static Optional<Path> template = Optional.empty();

  private final Path data;
  private final int port;
  private final List<String> settings;
  private Process guard;

  private PostgresServer(Path data, List<String> settings) throws Exception {
    this.data = data;
    this.port = Ports.free();
    this.settings = settings;
    this.guard = serve();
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
    return new PostgresServer(newData(), settings);
  }

  /** One that follows this one, which knows it by that name. */
  public PostgresServer standby(String name) throws Exception {
    Path copy = newData();
    Files.createFile(copy.resolve("standby.signal"));
    String way = "host=127.0.0.1 port=%d user=postgres application_name=%s".formatted(port, name);
    return new PostgresServer(copy, List.of("primary_conninfo=" + way));
  }

  /** Another server, with all that this one has now and nothing that it is told later. */
  public PostgresServer lagging() throws Exception {
    return baseBackup();
  }

  /** Starts a streaming standby from a base backup, which also works after a promotion. */
  public PostgresServer standbyFromBackup() throws Exception {
    return baseBackup("--write-recovery-conf", "--no-sync");
  }

  private PostgresServer baseBackup(String... options) throws Exception {
    Path copy = newFolder();
    String from = "host=127.0.0.1 port=%d user=postgres".formatted(port);
    List<String> command =
        program("pg_basebackup", "--pgdata=" + copy, "--dbname=" + from, "--checkpoint=fast");
    command.addAll(List.of(options));
    run(command);
    return new PostgresServer(copy, settings);
  }

  private static Path newFolder() {
    return FOLDER.resolve("data-" + UUID.randomUUID());
  }

  /** All start from copies of one: to make another takes longer. */
  private static synchronized Path newData() throws Exception {
    if (template.isEmpty()) {
      Path made = newFolder();
      run(
          program(
              "initdb",
              "--pgdata=" + made,
              "--username=postgres",
              "--auth=trust",
              "--encoding=UTF8",
              "--no-locale",
              "--no-sync"));
      template = Optional.of(made);
    }
    Path copy = newFolder();
    run(List.of("cp", "-a", template.orElseThrow().toString(), copy.toString()));
    return copy;
  }

  /**
   * The command that runs one of its programs. PostgreSQL refuses to run as root: it is nobody
   * then, with root's way through all folders.
   */
  private static List<String> program(String name, String... arguments) {
    List<String> command = new ArrayList<>();
    if (System.getProperty("user.name").equals("root")) {
      command.addAll(List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"));
      command.addAll(List.of("--inh-caps=+dac_override", "--ambient-caps=+dac_override"));
    }
    command.add(ServerProgram.INITDB.path().resolveSibling(name).toString());
    command.addAll(List.of(arguments));
    return command;
  }

  private static void run(List<String> command) throws Exception {
    if (start(command).waitFor() != 0) {
      throw new IllegalStateException(command + " failed: see " + FOLDER);
    }
  }

  private static Process start(List<String> command) throws IOException {
    Files.createDirectories(FOLDER);
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(Redirect.appendTo(FOLDER.resolve("server.log").toFile()))
        .start();
  }

  private Process serve() throws Exception {
    List<String> command = new ArrayList<>(List.of("setsid", "sh", "-c", GUARD, "guard"));
    command.addAll(program("postgres", "-D", data.toString(), "-p", Integer.toString(port)));
    command.addAll(List.of("-h", "127.0.0.1", "-k", ""));
    for (List<String> each : List.of(SETTINGS, settings)) {
      each.forEach(setting -> command.addAll(List.of("-c", setting)));
    }
    Process started = start(command);
    for (int i = 0; i < LOOKS && started.isAlive(); i++) {
      try {
        DriverManager.getConnection(url()).close();
        return started;
      } catch (SQLException e) {
        TimeUnit.MILLISECONDS.sleep(25);
      }
    }
    started.getOutputStream().close();
    throw new IllegalStateException("PostgreSQL did not start: see " + FOLDER);
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public String url(int at) {
    return "jdbc:postgresql://127.0.0.1:" + at + "/postgres?user=postgres&password=not-to-be-shown";
  }

  /** In good order: it takes leave of its clients. */
  @Override
  public void stop() throws Exception {
    end("INT");
  }

  @Override
  public void start() throws Exception {
    guard = serve();
  }

  /** A crash: what it has answered is on its disk. */
  @Override
  public void restart() throws Exception {
    end("QUIT");
    start();
  }

  /** Crashes the server if it is running, and deletes its data. */
  public void destroy() throws Exception {
    if (guard.isAlive()) {
      end("QUIT");
    }
    run(List.of("rm", "-rf", data.toString()));
  }

  private void end(String signal) throws Exception {
    try (OutputStream orders = guard.getOutputStream()) {
      orders.write((signal + "\n").getBytes(StandardCharsets.US_ASCII));
    }
    guard.waitFor();
  }
}
