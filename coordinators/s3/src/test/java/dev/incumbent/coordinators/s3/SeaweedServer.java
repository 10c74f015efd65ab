package dev.incumbent.coordinators.s3;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.ServerProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;

/** SeaweedFS, with the users {@code admin}, {@code candidate} and {@code observer}. */
public final class SeaweedServer extends S3Server {
  private static final List<String> PORT_FLAGS =
      Stream.of("s3", "master", "volume", "filer")
          .flatMap(part -> Stream.of("-" + part + ".port=", "-" + part + ".port.grpc="))
          .toList();

  private static final Duration SETTLING = Duration.ofSeconds(2);

  private static SeaweedServer shared;

  private final Path directory;
  private final List<String> command = new ArrayList<>();
  private final List<Integer> ports;
  private final int port;
  private final S3Client admin;
  private volatile Process process;

  private SeaweedServer(ServerProgram program) throws IOException {
    System.setProperty("aws.disableEc2Metadata", "true");
    directory = Files.createTempDirectory(Files.createDirectories(Path.of("target")), "weed");
    Set<Integer> free = new LinkedHashSet<>();
    while (free.size() < PORT_FLAGS.size()) {
      free.add(StoreServer.freePort());
    }
    ports = List.copyOf(free);
    port = ports.getFirst();
    Files.writeString(
        directory.resolve("keys.json"),
        "{\"identities\": [%s, %s, %s]}"
            .formatted(
                identity("admin", "Admin", "Read", "Write", "List"),
                identity("candidate", "Read:" + BUCKET, "Write:" + BUCKET, "List:" + BUCKET),
                identity("observer", "Read:" + BUCKET, "List:" + BUCKET)));
    String flags =
        "server -dir=. -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false -s3"
            + " -s3.config=keys.json -s3.port.iceberg=0 -master.volumeSizeLimitMB=64"
            + " -volume.max=100 -volume.minFreeSpace=10MiB -master.electionTimeout=1s"
            + " -filer.localSocket=filer.sock -s3.localSocket=s3.sock";
    command.add(program.path().toAbsolutePath().toString());
    command.addAll(List.of(flags.split(" ", -1)));
    for (int i = 0; i < ports.size(); i++) {
      command.add(PORT_FLAGS.get(i) + ports.get(i));
    }
    admin = client("admin", port).build();
    Runtime.getRuntime().addShutdownHook(new Thread(this::destroy));
  }

  /** Gives the access key {@code rotated} a new secret, and returns it. */
  String rotate() throws Exception {
    String secret = UUID.randomUUID().toString();
    Path script =
        Files.writeString(
            directory.resolve("rotate"),
            "s3.configure -user=rotated -access_key=rotated -secret_key=%s -actions=Read,Write,List -apply\n"
                .formatted(secret));
    new ProcessBuilder(
            command.getFirst(),
            "shell",
            "-master=127.0.0.1:%d.%d".formatted(ports.get(2), ports.get(3)),
            "-filer=127.0.0.1:%d.%d".formatted(ports.get(6), ports.get(7)))
        .redirectInput(script.toFile())
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve("shell.log").toFile())
        .start()
        .waitFor();
    return secret;
  }

  private static String identity(String name, String... actions) {
    return """
    {"name": "%s", "credentials": [{"accessKey": "%1$s", "secretKey": "%s"}], "actions": ["%s"]}
    """
        .formatted(name, SECRET, String.join("\", \"", actions));
  }

  /** Returns the server of this JVM, running. A test that stops it must be isolated. */
  public static synchronized SeaweedServer shared() throws IOException {
    if (shared == null) {
      shared = new SeaweedServer(ServerProgram.WEED);
    }
    shared.start();
    return shared;
  }

  /** Starts a server that the caller stops. */
  public static SeaweedServer begin(ServerProgram program) throws IOException {
    SeaweedServer server = new SeaweedServer(program);
    server.start();
    return server;
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public synchronized void start() throws IOException {
    if (process != null && process.isAlive()) {
      return;
    }
    Path log = directory.resolve("server.log");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().keySet().removeIf(it -> it.matches("(AWS|WEED)_.*"));
    builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
    // Otherwise the first writes wait 15 s for six more volumes.
    builder.environment().put("WEED_MASTER_VOLUME_GROWTH_COPY_1", "1");
    process = builder.start();
    Await.until("SeaweedFS accepts writes", () -> acceptsWrites(log));
  }

  private boolean acceptsWrites(Path log) throws IOException {
    if (!process.isAlive()) {
      throw new IllegalStateException("SeaweedFS exited: " + Files.readString(log));
    }
    try {
      if (admin.listBuckets().buckets().isEmpty()) {
        admin.createBucket(it -> it.bucket(BUCKET));
      }
      // Soon after the first write, the others stall for about 13 s, once.
      long startNanos = System.nanoTime();
      do {
        put("ready", new byte[4_096]);
        LockSupport.parkNanos(SETTLING.toNanos() / 20);
      } while (System.nanoTime() - startNanos < SETTLING.toNanos());
      return get("ready").length > 0;
    } catch (SdkException | UncheckedIOException _) {
      return false;
    }
  }

  /** Kills the server, which would take over 12 s to stop by itself. */
  @Override
  public void stop() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }

  private void destroy() {
    stop();
    for (int i = 0; i < PORT_FLAGS.size(); i++) {
      // A killed server leaves these, and has no option to put them elsewhere.
      String part = PORT_FLAGS.get(i).split("[-.]", -1)[1];
      Path.of("/tmp/seaweedfs-%s-grpc-%s.sock".formatted(part, ports.get(i))).toFile().delete();
    }
    try (Stream<Path> files = Files.walk(directory)) {
      files
          .filter(it -> !it.endsWith("server.log"))
          .sorted(Comparator.reverseOrder())
          .forEach(it -> it.toFile().delete());
    } catch (IOException _) {
      // They are below target/.
    }
  }

  @Override
  public S3Client admin() {
    return admin;
  }
}
