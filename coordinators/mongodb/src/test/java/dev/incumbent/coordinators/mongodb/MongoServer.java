package dev.incumbent.coordinators.mongodb;

import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import dev.incumbent.hosts.Ports;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.ServerProgram;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.bson.Document;

/**
 * A mongod on loopback, with its files under {@code target/}. It ends with the JVM at the latest.
 */
public final class MongoServer implements StoreServer {
  public static final String PASSWORD = "not-to-be-shown";

  private static final Logger DRIVER = Logger.getLogger("org.mongodb.driver");
  private static MongoServer shared;

  static {
    DRIVER.setLevel(Level.WARNING);
  }

  private final Path directory;
  private final int port = Ports.free();
  private final List<String> options = new ArrayList<>();
  private String login = "";
  private volatile Process process;

  MongoServer(String... options) throws IOException {
    directory = Path.of("target", "mongodb", UUID.randomUUID().toString()).toAbsolutePath();
    Files.createDirectories(directory.resolve("data"));
    this.options.addAll(List.of(options));
    Runtime.getRuntime().addShutdownHook(new Thread(this::discard));
  }

  /** Returns this JVM's server for tests that use databases of their own, and never stop it. */
  public static synchronized MongoServer shared() throws IOException {
    if (shared == null) {
      shared = begin();
    }
    return shared;
  }

  /** Starts a replica set of one member that requires a login. Its URLs have the role root. */
  public static MongoServer begin() throws IOException {
    MongoServer server = new MongoServer("--replSet", "rs");
    Path key = server.directory.resolve("key");
    Files.writeString(key, UUID.randomUUID().toString().replace("-", ""));
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
    server.options.addAll(List.of("--keyFile", key.toString()));
    server.launch();
    server.initiate(List.of(server));
    server.await("is primary", MongoServer::isPrimary);
    var _ = server.run(user("root", "root"));
    server.login = "root:" + PASSWORD + "@";
    return server;
  }

  public static MongoServer standalone() throws IOException {
    MongoServer server = new MongoServer();
    server.start();
    return server;
  }

  public static String newDatabase() {
    return "db" + UUID.randomUUID().toString().replace("-", "");
  }

  void initiate(List<MongoServer> servers, MongoServer... arbiters) {
    List<Document> members = new ArrayList<>();
    for (MongoServer server : servers) {
      server.await("listens", _ -> true);
      members.add(
          new Document("_id", members.size())
              .append("host", server.host())
              .append("arbiterOnly", List.of(arbiters).contains(server)));
    }
    Document settings =
        new Document("electionTimeoutMillis", 3_000).append("heartbeatIntervalMillis", 500);
    Document config =
        new Document("_id", "rs").append("members", members).append("settings", settings);
    var _ = run(new Document("replSetInitiate", config));
  }

  /** Creates a user with only these privileges, and returns its URL. */
  public String urlOfNewUser(String database, Document... privileges) {
    String name = newDatabase();
    var unusedRole =
        run(
            new Document("createRole", name)
                .append("privileges", List.of(privileges))
                .append("roles", List.of()));
    var unusedUser = run(user(name, name));
    return url(port, database).replace("root:", name + ":");
  }

  /** Gives a user a new password, and returns it. The first call creates the user. */
  String rotate(String name) {
    if (run(new Document("usersInfo", name)).getList("users", Document.class).isEmpty()) {
      var _ = run(user(name, "root"));
    }
    String password = "p@ss/" + UUID.randomUUID();
    var _ = run(new Document("updateUser", name).append("pwd", password));
    return password;
  }

  public static Document privilege(String database, String collection, String... actions) {
    return new Document("resource", new Document("db", database).append("collection", collection))
        .append("actions", Arrays.asList(actions));
  }

  private static Document user(String name, String role) {
    return new Document("createUser", name).append("pwd", PASSWORD).append("roles", List.of(role));
  }

  @Override
  public int port() {
    return port;
  }

  String host() {
    return "127.0.0.1:" + port;
  }

  @Override
  public String url(int at) {
    return url(at, "elections");
  }

  /** The connection is direct, because the driver would otherwise bypass a proxy. */
  public String url(int at, String database) {
    return "mongodb://%s127.0.0.1:%d/%s?directConnection=true&authSource=admin"
        .formatted(login, at, database);
  }

  public MongoClient connect() {
    return MongoClients.create(url());
  }

  @Override
  public void start() throws IOException {
    launch();
    await("is primary", MongoServer::isPrimary);
  }

  void launch() throws IOException {
    List<String> command = new ArrayList<>(List.of(ServerProgram.MONGOD.path().toString()));
    command.addAll(List.of("--bind_ip", "127.0.0.1", "--port", "" + port, "--nounixsocket"));
    command.addAll(List.of("--dbpath", "data", "--wiredTigerCacheSizeGB", "0.25", "--quiet"));
    command.addAll(List.of("--setParameter", "diagnosticDataCollectionEnabled=false"));
    command.addAll(options);
    process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(directory.resolve("log").toFile()))
            .start();
  }

  static boolean isPrimary(Document hello) {
    return hello.getBoolean("isWritablePrimary");
  }

  void await(String what, Predicate<Document> condition) {
    try (MongoClient client = MongoClients.create(url() + "&timeoutMS=5000")) {
      Await.until(
          "mongod in " + directory + " " + what,
          () -> {
            if (!process.isAlive()) {
              throw new IOException("mongod has exited with " + process.exitValue());
            }
            try {
              return condition.test(
                  client.getDatabase("admin").runCommand(new Document("hello", 1)));
            } catch (MongoException _) {
              return false;
            }
          });
    }
  }

  boolean isRunning() {
    return process != null && process.isAlive();
  }

  Document run(Document command) {
    try (MongoClient client = connect()) {
      return client.getDatabase("admin").runCommand(command);
    }
  }

  /** Kills the server, as a crash does. */
  @Override
  public void stop() {
    if (isRunning()) {
      process.destroyForcibly().onExit().join();
    }
  }

  /** Keeps the log, and deletes the data, whose journal takes hundreds of megabytes. */
  private void discard() {
    stop();
    try (Stream<Path> files = Files.walk(directory.resolve("data"))) {
      files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
