package dev.incumbent.coordinators.dynamodb;

import dev.incumbent.hosts.Ports;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.ServerProgram;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/**
 * A dynalite on loopback, with its files under {@code target/}. Its URLs contain dummy credentials,
 * a region and the endpoint, so that the SDK uses none of its defaults.
 */
final class DynaliteServer implements StoreServer {
  static final String TABLE = "elections";
  static final String PREFIX = "test";
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** dynalite exits if a client disconnects in the middle of a request, which the kits cause. */
  private static final String SURVIVE_RESETS =
      "process.on('uncaughtException', e => { if (e.code !== 'ECONNRESET') throw e })";

  private static DynaliteServer shared;

  private final Path directory;
  private final int port = Ports.free();
  private volatile Process process;

  private DynaliteServer() throws IOException {
    directory = Files.createDirectories(Path.of("target", "dynalite", UUID.randomUUID() + ""));
    Runtime.getRuntime().addShutdownHook(new Thread(this::stop));
  }

  /** Returns this JVM's server for tests that use prefixes of their own, and never stop it. */
  static synchronized DynaliteServer shared() throws IOException {
    if (shared == null) {
      shared = begin();
    }
    return shared;
  }

  static DynaliteServer begin() throws IOException {
    // Child processes inherit it.
    if (!"true".equals(System.getenv("AWS_EC2_METADATA_DISABLED"))) {
      throw new IllegalStateException("Set AWS_EC2_METADATA_DISABLED=true, as the build does.");
    }
    DynaliteServer server = new DynaliteServer();
    server.start();
    server.createTable(TABLE, "sk");
    return server;
  }

  static String url(int port, String table, String prefix) {
    return "dynamodb://dummy:not-to-be-shown@%s/%s?region=eu-west-1&endpoint=http://127.0.0.1:%d"
        .formatted(table, prefix, port);
  }

  static DynamoAddress address(int port, String table, String prefix) {
    return DynamoAddress.of(URI.create(url(port, table, prefix)), Map.of());
  }

  static DynamoLeaseStore open(int port, String table, String prefix, Duration timeout) {
    return new DynamoLeaseStore(
        address(port, table, prefix), timeout, Duration.ofSeconds(1), TIMEOUT);
  }

  static Map<String, AttributeValue> key(String prefix, String key) {
    return Map.of("pk", AttributeValue.fromS(prefix), "sk", AttributeValue.fromS(key));
  }

  <T> T call(Function<DynamoDbClient, T> request) {
    try (DynamoTable table = new DynamoTable(address(port, TABLE, PREFIX), TIMEOUT)) {
      return request.apply(table.client());
    }
  }

  void createTable(String name, String sortKey) {
    var _ =
        call(dynamo ->
            dynamo.createTable(it ->
                it.tableName(name)
                    .billingMode(BillingMode.PAY_PER_REQUEST)
                    .attributeDefinitions(text("pk"), text(sortKey))
                    .keySchema(keyPart("pk", "HASH"), keyPart(sortKey, "RANGE"))));
    Await.until(() ->
        call(dynamo -> dynamo.describeTable(it -> it.tableName(name))).table().tableStatus()
            == TableStatus.ACTIVE);
  }

  private static AttributeDefinition text(String name) {
    return AttributeDefinition.builder().attributeName(name).attributeType("S").build();
  }

  private static KeySchemaElement keyPart(String name, String type) {
    return KeySchemaElement.builder().attributeName(name).keyType(type).build();
  }

  void delete(String prefix, String key) {
    var _ = call(dynamo -> dynamo.deleteItem(it -> it.tableName(TABLE).key(key(prefix, key))));
  }

  void put(Map<String, AttributeValue> item) {
    var _ = call(dynamo -> dynamo.putItem(it -> it.tableName(TABLE).item(item)));
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public String url(int at) {
    return url(at, TABLE, PREFIX);
  }

  @Override
  public void start() throws IOException {
    Path log = directory.resolve("log");
    process =
        new ProcessBuilder(
                "node",
                "--require",
                Files.writeString(directory.resolve("resets.js"), SURVIVE_RESETS)
                    .toAbsolutePath()
                    .toString(),
                ServerProgram.DYNALITE.path().toString(),
                "--host=127.0.0.1",
                "--port=" + port,
                "--path=" + directory.resolve("data"),
                "--createTableMs=0",
                "--deleteTableMs=0")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    Await.until(() -> !process.isAlive() || Files.readString(log).contains("listening"));
    if (!process.isAlive()) {
      throw new IOException("dynalite has exited: " + Files.readString(log));
    }
  }

  /** Kills the server, as a crash does. */
  @Override
  public void stop() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }
}
