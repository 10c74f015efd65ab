package dev.incumbent.coordinators.mongodb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.MongoCompressor;
import com.mongodb.MongoException;
import dev.incumbent.client.store.TlsFiles;
import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.Secrets;
import java.lang.System.Logger.Level;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;

/**
 * A validated connection string. It adds what the Java driver lacks: a password file, the TLS files
 * of other drivers, and a warning for each option that has no effect.
 *
 * <p>Thread-safe.
 */
final class MongoUri {
  static final String PASSWORD = "INCUMBENT_MONGODB_PASSWORD";

  private static final System.Logger LOG = System.getLogger(MongoUri.class.getName());

  /** The driver's default. Connections are opened only when they are needed. */
  private static final int MAX_CONNECTIONS = 100;

  private static final String CA = "tlsCAFile";
  private static final String IDENTITY = "tlsCertificateKeyFile";
  private static final Pattern OPTION = Pattern.compile("[?&;](\\w+)=([^&;]*)");
  private static final Pattern DRIVER_OPTION =
      Pattern.compile(
          "(?i)appName|auth(Mechanism(Properties)?|Source)|compressors|directConnection"
              + "|(connect|serverSelection|socket|waitQueue|w)?TimeoutMS|gssapiServiceName"
              + "|heartbeatFrequencyMS|journal|loadBalanced|localThresholdMS|maxConnecting"
              + "|max(Idle|Life)TimeMS|maxStalenessSeconds|m(ax|in)PoolSize|readConcernLevel"
              + "|proxy(Host|Port|Username|Password)|readPreference(Tags)?|replicaSet"
              + "|retry(Reads|Writes)|safe|serverMonitoringMode|srv(MaxHosts|ServiceName)"
              + "|ssl(InvalidHostNameAllowed)?|tls(AllowInvalidHostnames|Insecure)?"
              + "|uuidRepresentation|w|zlibCompressionLevel");
  private static final Map<String, String> COMPRESSOR_CLASSES =
      Map.of("snappy", "org.xerial.snappy.Snappy", "zstd", "com.github.luben.zstd.Zstd");

  private final CoordinatorUri uri;
  private final Supplier<Optional<String>> password;
  private final Duration timeout;
  private final String database;
  private final Optional<SSLContext> tls;
  private final List<MongoCompressor> compressors;

  /** Contacts neither DNS nor a server. */
  MongoUri(CoordinatorUri uri, Map<String, String> environment, Duration timeout) {
    var _ = uri.toUri("MongoDB URI");
    this.uri = uri;
    this.timeout = timeout;
    boolean hasOnlyUser = uri.userInfo().filter(it -> it.password().isEmpty()).isPresent();
    password = hasOnlyUser ? Secrets.reloading(PASSWORD, environment) : Optional::empty;
    Map<String, String> options = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    OPTION
        .matcher(uri.withoutUserInfo())
        .results()
        .forEach(it -> options.put(it.group(1), CoordinatorUri.decode(it.group(2))));
    // X.509 and Kerberos need no password.
    if (hasOnlyUser && password.get().isEmpty() && !options.containsKey("authMechanism")) {
      throw new IllegalArgumentException(
          "'%1$s' has a user but no password: set $%2$s or $%2$s_FILE".formatted(uri, PASSWORD));
    }
    try {
      // The driver would look up the TXT record of a mongodb+srv host here.
      ConnectionString parsed = new ConnectionString(driverText(), (_, _) -> List.of());
      if (parsed.getCollection() != null) {
        throw new IllegalArgumentException("a database name cannot contain a dot");
      }
      database = Objects.requireNonNullElse(parsed.getDatabase(), "incumbent");
      tls = tls(options, parsed);
      compressors = new ArrayList<>(parsed.getCompressorList());
      var unusedSettings = settings(parsed);
    } catch (IllegalArgumentException
        | IllegalStateException
        | UnsupportedOperationException
        | MongoException e) {
      // Omit the cause, which can contain the password.
      throw new IllegalArgumentException(
          "'%s' is not a valid MongoDB URI (%s): expected %s"
              .formatted(
                  uri,
                  redact(String.valueOf(e.getMessage())),
                  "mongodb://[USER@]HOST[:PORT],…[/DATABASE][?OPTIONS]"));
    }
    compressors.removeIf(this::lacksLibrary);
    options.keySet().stream()
        .filter(it -> !isOwn(it) && !DRIVER_OPTION.matcher(it).matches())
        .forEach(it -> warn("the option " + it + " is not supported, and is ignored. Remove it"));
  }

  private static boolean isOwn(String option) {
    return option.equalsIgnoreCase(CA) || option.equalsIgnoreCase(IDENTITY);
  }

  private static Optional<SSLContext> tls(Map<String, String> options, ConnectionString parsed) {
    if (options.keySet().stream().noneMatch(MongoUri::isOwn)) {
      return Optional.empty();
    }
    if (Boolean.FALSE.equals(parsed.getSslEnabled())) {
      throw new IllegalArgumentException(CA + " and " + IDENTITY + " require tls=true");
    }
    if (options.containsKey(IDENTITY) && options.containsKey(IDENTITY + "Password")) {
      throw new IllegalArgumentException(
          IDENTITY + "Password is not supported. Use an unencrypted key");
    }
    return Optional.of(TlsFiles.context(options, CA, IDENTITY, IDENTITY));
  }

  /** The driver would offer the compressor, and fail when the server accepts it. */
  private boolean lacksLibrary(MongoCompressor compressor) {
    String name = compressor.getName().toLowerCase(Locale.ROOT);
    try {
      if (COMPRESSOR_CLASSES.containsKey(name)) {
        Class.forName(COMPRESSOR_CLASSES.get(name), false, MongoCompressor.class.getClassLoader());
      }
      return false;
    } catch (ClassNotFoundException _) {
      warn("the compressor " + name + " is ignored, because its library is missing. Use zlib");
      return true;
    }
  }

  private void warn(String message) {
    LOG.log(Level.WARNING, uri + ": " + redact(message));
  }

  /** Returns the URI with the current password, and without the options that the driver lacks. */
  private String driverText() {
    String text = uri.text().replaceAll("(?i)(?<=[?&;])(" + CA + "|" + IDENTITY + ")=[^&;]*", "");
    return password
        .get()
        .map(it -> URLEncoder.encode(it, UTF_8).replace("+", "%20"))
        .map(encoded -> text.replaceFirst("@", ":" + encoded + "@"))
        .orElse(text);
  }

  String database() {
    return database;
  }

  /** Returns the current password, if it comes from the environment or a file. */
  Optional<String> password() {
    return password.get();
  }

  /** Returns the settings for a new client. For {@code mongodb+srv}, this queries DNS. */
  MongoClientSettings settings() {
    return settings(new ConnectionString(driverText()));
  }

  /** Retryable writes stay on: the server applies each once, and returns the original result. */
  private MongoClientSettings settings(ConnectionString parsed) {
    return MongoClientSettings.builder()
        .applicationName("incumbent")
        .applyConnectionString(parsed)
        // The URI's sizes are meant for the application. A change stream keeps one connection.
        .applyToConnectionPoolSettings(pool -> pool.minSize(0).maxSize(MAX_CONNECTIONS))
        .applyToSslSettings(ssl -> tls.ifPresent(it -> ssl.enabled(true).context(it)))
        .compressorList(compressors)
        .timeout(Math.max(1, timeout.toMillis()), MILLISECONDS)
        .build();
  }

  Duration timeout() {
    return timeout;
  }

  String redact(String message) {
    return CoordinatorUri.of(driverText()).redact(message);
  }
}
