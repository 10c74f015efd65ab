package dev.incumbent.coordinators.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.ServerProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import redis.clients.jedis.Connection;
import redis.clients.jedis.exceptions.JedisException;

/**
 * A real Redis, Valkey or Sentinel on loopback, without persistence unless configured. As a JUnit
 * extension, it runs for the duration of a test class.
 */
public final class RedisServer
    implements StoreServer, AutoCloseable, BeforeAllCallback, AfterAllCallback {
  public static final String PASSWORD = "not-to-be-shown";

  private final ServerProgram program;
  private final List<String> settings;
  private final boolean sentinel;
  private final int port;
  private final Path directory;
  private Process process;

  /** Does not start the server. A setting is a line of its configuration file. */
  public RedisServer(ServerProgram program, String... settings) {
    this.program = program;
    this.settings = List.of(settings);
    this.sentinel = this.settings.stream().anyMatch(line -> line.startsWith("sentinel "));
    try {
      port = StoreServer.freePort();
      Path parent = Files.createDirectories(Path.of("target", "redis").toAbsolutePath());
      directory = Files.createTempDirectory(parent, "server");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static RedisServer started(ServerProgram program, String... settings) throws IOException {
    RedisServer server = new RedisServer(program, settings);
    server.start();
    return server;
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public String url(int at) {
    return "redis://:" + PASSWORD + "@127.0.0.1:" + at;
  }

  @Override
  public void start() throws IOException {
    List<String> lines = new ArrayList<>(List.of("bind 127.0.0.1", "port " + port));
    if (!sentinel) {
      lines.add("requirepass " + PASSWORD);
      lines.addAll(List.of("save \"\"", "masterauth " + PASSWORD, "repl-diskless-sync-delay 0"));
    }
    lines.addAll(settings);
    Path file = Files.write(directory.resolve("server.conf"), lines);
    List<String> command = new ArrayList<>(List.of(program.path().toString(), file.toString()));
    if (sentinel) {
      command.add("--sentinel");
    }
    Path log = directory.resolve("server.log");
    process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
    Await.until("the server answers", () -> answers(log));
  }

  private boolean answers(Path log) throws IOException {
    if (!process.isAlive()) {
      throw new AssertionError("the server has exited: " + Files.readString(log));
    }
    try {
      return text("PING").equals("PONG");
    } catch (UncheckedIOException | JedisException _) {
      return false;
    }
  }

  /** Opens a plain connection as the default user. */
  public Connection connect() {
    try {
      Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
      socket.setTcpNoDelay(true);
      Connection connection = new Connection(() -> socket);
      send(connection, "AUTH", "default", PASSWORD);
      return connection;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static Object send(Connection connection, String command, Object... arguments) {
    byte[][] raw = new byte[arguments.length][];
    for (int i = 0; i < raw.length; i++) {
      raw[i] = arguments[i] instanceof byte[] it ? it : arguments[i].toString().getBytes(UTF_8);
    }
    connection.sendCommand(() -> command.getBytes(UTF_8), raw);
    return connection.getOne();
  }

  public Object call(String command, Object... arguments) {
    try (Connection connection = connect()) {
      return send(connection, command, arguments);
    }
  }

  public String text(String command, Object... arguments) {
    return RedisConnections.text(call(command, arguments));
  }

  /** Makes this server a replica of whatever listens on that port. */
  public void follow(int primary) {
    call("REPLICAOF", "127.0.0.1", primary);
    Await.until("the replica is in sync", () -> text("INFO").contains("master_link_status:up"));
  }

  /** Shuts down in an orderly way, which syncs the append-only file if there is one. */
  @Override
  public void stop() throws InterruptedException {
    process.destroy();
    process.waitFor();
  }

  /** Kills the server and starts it again, with whatever it has saved. */
  public void crashAndRestart() throws IOException {
    close();
    start();
  }

  /** Kills the server. */
  @Override
  public void close() {
    if (process != null) {
      process.destroyForcibly();
      Await.until("the server exits", () -> !process.isAlive());
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    start();
  }

  @Override
  public void afterAll(ExtensionContext context) {
    close();
  }
}
