package dev.incumbent.coordinators.etcd;

import dev.incumbent.spi.CoordinatorUri;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.File;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import javax.net.ssl.SSLException;

/**
 * The TLS settings. The PEM files are read again for each connection, so that renewed certificates
 * take effect.
 *
 * @param ca the CAs for the server's certificate; empty for the JVM's trust store
 * @param own the client's certificate and key, if the server requires one
 */
record EtcdTls(Optional<File> ca, Optional<Identity> own) {
  private static final Set<String> SETTINGS = Set.of("tls", "ca", "cert", "key");

  /** A certificate and its key. */
  record Identity(File cert, File key) {}

  /**
   * Reads a URI's settings, and the files that they name.
   *
   * @return empty for a connection without TLS
   * @throws IllegalArgumentException naming what is wrong, and what is allowed
   */
  static Optional<EtcdTls> of(Optional<String> query, String label) {
    Map<String, String> settings = settings(query.orElse(""), label);
    Optional<String> wanted = Optional.ofNullable(settings.remove("tls"));
    if (wanted.isPresent() && !Set.of("true", "false").contains(wanted.get())) {
      throw EtcdAddress.refused(label, "tls must be true or false");
    }
    if (settings.isEmpty() && !wanted.equals(Optional.of("true"))) {
      return Optional.empty();
    }
    if (wanted.equals(Optional.of("false"))) {
      throw EtcdAddress.refused(label, "tls=false cannot be combined with " + settings.keySet());
    }
    if (settings.containsKey("cert") != settings.containsKey("key")) {
      throw EtcdAddress.refused(label, "cert and key must be given together");
    }
    EtcdTls tls = new EtcdTls(file(settings, "ca", label), identity(settings, label));
    try {
      tls.context();
    } catch (SSLException | IllegalArgumentException e) {
      throw tls.unreadable(label, e);
    }
    return Optional.of(tls);
  }

  private static Map<String, String> settings(String query, String label) {
    Map<String, String> settings = new TreeMap<>();
    for (String one : query.isEmpty() ? new String[0] : query.split("&", -1)) {
      String[] parts = one.split("=", 2);
      if (!SETTINGS.contains(parts[0]) || parts.length < 2 || parts[1].isEmpty()) {
        throw EtcdAddress.refused(label, "it has a setting that is unknown or has no value");
      }
      if (settings.put(parts[0], CoordinatorUri.decode(parts[1])) != null) {
        throw EtcdAddress.refused(label, "setting '" + parts[0] + "' is given twice");
      }
    }
    return settings;
  }

  private static Optional<Identity> identity(Map<String, String> settings, String label) {
    return file(settings, "cert", label)
        .flatMap(cert -> file(settings, "key", label).map(key -> new Identity(cert, key)));
  }

  private static Optional<File> file(Map<String, String> settings, String name, String label) {
    Optional<File> file = Optional.ofNullable(settings.get(name)).map(File::new);
    if (file.isPresent() && !(file.get().isFile() && file.get().canRead())) {
      throw EtcdAddress.refused(label, name + " '" + file.get() + "' is not a readable file");
    }
    return file;
  }

  /** Of a key only the file's name is told, whatever the library says. */
  private IllegalArgumentException unreadable(String label, Exception cause) {
    String files =
        ca.map(it -> "ca '" + it + "'").orElse("")
            + own.map(it -> " cert '" + it.cert() + "', key '" + it.key() + "'").orElse("");
    IllegalArgumentException refused =
        EtcdAddress.refused(
            label,
            "one of "
                + files.strip()
                + " is not valid PEM. A key must be unencrypted PKCS #8 (openssl pkcs8 -topk8"
                + " -nocrypt -in KEY -out NEW)");
    refused.initCause(cause);
    return refused;
  }

  /** Reads the files. */
  SslContext context() throws SSLException {
    SslContextBuilder builder = GrpcSslContexts.forClient();
    ca.ifPresent(builder::trustManager);
    own.ifPresent(it -> builder.keyManager(it.cert(), it.key()));
    return builder.build();
  }
}
