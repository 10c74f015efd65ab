package dev.incumbent.spi.internal;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Explains failures that come from a missing library, or an incompatible version of one. */
public final class LinkageErrors {

  private record Library(String packageName, String name) {}

  private static final List<Library> LIBRARIES =
      List.of(
          new Library("io.grpc", "gRPC"),
          new Library("io.etcd", "jetcd"),
          new Library("io.netty", "Netty"),
          new Library("io.vertx", "Vert.x"),
          new Library("io.fabric8", "the fabric8 Kubernetes client"),
          new Library("com.google.protobuf", "Protocol Buffers"),
          new Library("com.google.common", "Guava"),
          new Library("com.fasterxml.jackson", "Jackson"),
          new Library("com.mongodb", "the MongoDB driver"),
          new Library("org.bson", "the MongoDB driver"),
          new Library("org.apache.curator", "Curator"),
          new Library("org.apache.zookeeper", "the ZooKeeper client"),
          new Library("org.apache.jute", "the ZooKeeper client"),
          new Library("org.apache.kafka", "the Kafka client"),
          new Library("org.postgresql", "the PostgreSQL driver"),
          new Library("redis.clients", "Jedis"),
          new Library("software.amazon", "the AWS SDK"));

  private LinkageErrors() {}

  /** Returns the cause and the remedy, if a linkage error caused the failure. */
  public static Optional<String> explain(Throwable failure) {
    return Causes.chain(failure).stream()
        .filter(LinkageError.class::isInstance)
        .reduce((_, inner) -> inner)
        .map(LinkageErrors::describe);
  }

  /** Returns the exception for an adapter that cannot be created. */
  public static IllegalStateException toException(LinkageError error) {
    return new IllegalStateException(explain(error).orElseThrow(), error);
  }

  private static String describe(Throwable error) {
    Throwable shown =
        error.getMessage() == null && error.getCause() != null ? error.getCause() : error;
    String text = shown.toString().lines().findFirst().orElse("");
    // A missing method's return type precedes its class, and may be another library's.
    String classes = text.replaceFirst("'\\S+ ", "").replace('/', '.');
    String library =
        LIBRARIES.stream()
            .filter(it -> classes.contains(it.packageName()))
            .min(Comparator.comparingInt(it -> classes.indexOf(it.packageName())))
            .map(Library::name)
            .orElse("the library of that class");
    return ("a library is missing or incompatible (" + text + "). Add or upgrade " + library)
        + ", and use one version for all of its modules";
  }
}
