package dev.incumbent.coordinators.s3;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.ServerProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;

/** MinIO on one drive. Its only user is {@code candidate}, and it contacts no other host. */
public final class MinioServer extends S3Server {
  private static MinioServer shared;

  private final Path directory;
  private final int port = StoreServer.freePort();
  private final S3Client admin = client("candidate", port).build();
  private volatile Process process;

  private MinioServer() throws IOException {
    System.setProperty("aws.disableEc2Metadata", "true");
    Path target = Files.createDirectories(Path.of("target").toAbsolutePath());
    directory = Files.createTempDirectory(target, "minio");
    Runtime.getRuntime().addShutdownHook(new Thread(this::destroy));
  }

  /** Returns the server of this JVM, running. A test that stops it must be isolated. */
  public static synchronized MinioServer shared() throws IOException {
    if (shared == null) {
      shared = new MinioServer();
    }
    shared.start();
    return shared;
  }

  @Override
  public S3Client admin() {
    return admin;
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
    String program = ServerProgram.MINIO.path().toAbsolutePath().toString();
    ProcessBuilder builder =
        new ProcessBuilder(program, "server", "--quiet", "--address", "127.0.0.1:" + port, "data")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().clear();
    builder
        .environment()
        .putAll(
            Map.of(
                "HOME", directory.toString(),
                "MINIO_ROOT_USER", "candidate",
                "MINIO_ROOT_PASSWORD", SECRET,
                "MINIO_UPDATE", "off",
                "MINIO_CALLHOME_ENABLE", "off",
                "MINIO_BROWSER", "off",
                // As the manual advises. A client that is cut off in a PUT locks its key this long.
                "MINIO_IDLE_TIMEOUT", "10s",
                // A built-in KMS with the key "tests", of 32 zero bytes.
                "MINIO_KMS_SECRET_KEY", "tests:" + "A".repeat(43) + "="));
    process = builder.start();
    Await.until("MinIO accepts writes", () -> acceptsWrites(log));
  }

  private boolean acceptsWrites(Path log) throws IOException {
    if (!process.isAlive()) {
      throw new IllegalStateException("MinIO exited: " + Files.readString(log));
    }
    try {
      if (admin.listBuckets().buckets().isEmpty()) {
        admin.createBucket(it -> it.bucket(BUCKET));
      }
      put("ready", new byte[1]);
      return true;
    } catch (SdkException | UncheckedIOException _) {
      return false;
    }
  }

  @Override
  public void stop() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }

  private void destroy() {
    stop();
    try (Stream<Path> files = Files.walk(directory.resolve("data"))) {
      files.sorted(Comparator.reverseOrder()).forEach(it -> it.toFile().delete());
    } catch (IOException _) {
      // They are below target/.
    }
  }
}
