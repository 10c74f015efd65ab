package dev.incumbent.cli;

import dev.incumbent.client.store.UnusedStore;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.output.Output;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.spi.Secrets;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options that every command takes, before or after its name. */
public final class GlobalOptions {
  /** Where {@code incumbent dev} listens. */
  public static final String DEFAULT_COORDINATOR =
      "incumbent://127.0.0.1:7480,127.0.0.1:7481,127.0.0.1:7482";

  /** The default time limit for a call. */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

  /** Gives each call to a store 5 s, which is the most that any candidate allows. */
  public static final Duration PATIENT_TTL = Duration.ofSeconds(20);

  /** The environment variable that names the coordinator. */
  public static final String COORDINATOR_VARIABLE = "INCUMBENT_COORDINATOR";

  /** The environment variable that names a client's credential for the built-in cluster. */
  public static final String CREDENTIAL_VARIABLE = "INCUMBENT_CREDENTIAL";

  static final String NO_COORDINATOR =
      "no coordinator was given, and no local cluster is available. Pass --coordinator URI, set"
          + " $INCUMBENT_COORDINATOR, or start a local cluster with 'incumbent dev'";

  private static final Pattern CREDENTIAL_PARAMETER = Pattern.compile("[?&]credential=([^&#]*)");

  @Option(
      names = "--coordinator",
      paramLabel = "URI",
      scope = ScopeType.INHERIT,
      description = {
        "The coordinator's URI. Default: $INCUMBENT_COORDINATOR, or "
            + DEFAULT_COORDINATOR
            + " if that is not set.",
        "Other schemes: jdbc:, etcd:, zookeeper:, mongodb:, dynamodb:,"
            + " redis:, s3:, kubernetes: and consul:.",
        "See docs/getting-started/choosing-a-coordinator.md."
      })
  private @Nullable String coordinator;

  @Option(
      names = "--credential",
      paramLabel = "FILE",
      description =
          "The TLS credential for the built-in cluster: a PEM file, or KEY,CERTIFICATE,CA. Default:"
              + " the URI's ?credential=FILE, or else $INCUMBENT_CREDENTIAL.")
  private @Nullable String givenCredential;

  @Option(
      names = "--json",
      scope = ScopeType.INHERIT,
      description =
          "Print results as JSON, one object per line. Errors are printed as JSON on stderr.")
  private boolean json;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      scope = ScopeType.INHERIT,
      description =
          "The time limit for a call to the coordinator. Default: 5s, unless the command "
              + "states otherwise. It also limits each request to a fence (default on S3: 30s).")
  private @Nullable Duration timeout;

  @Option(
      names = {"-q", "--quiet"},
      scope = ScopeType.INHERIT,
      description = "Print only errors and warnings on stderr.")
  private boolean quiet;

  private final AtomicBoolean defaultTried = new AtomicBoolean();

  private Surroundings surroundings = Surroundings.ofProcess();

  private UnaryOperator<String> redactor = Secrets::mask;

  void redactor(UnaryOperator<String> value) {
    redactor = value;
  }

  void surroundings(Surroundings value) {
    surroundings = value;
  }

  public Surroundings surroundings() {
    return surroundings;
  }

  public Output output() {
    return output(json);
  }

  Output output(boolean asJson) {
    return new Output(surroundings.out(), surroundings.err(), asJson, quiet, redactor);
  }

  /** The timeout that was given, or the default. */
  public Duration timeout() {
    return givenTimeout().orElse(DEFAULT_TIMEOUT);
  }

  /** The timeout that was given, if one was. */
  public Optional<Duration> givenTimeout() {
    return Optional.ofNullable(timeout);
  }

  /**
   * The coordinator's URI: given, from the environment, or the default. It may hold a password. The
   * built-in cluster's includes the credential: the given one, its own, or the environment's.
   */
  public String coordinatorUri() {
    Map<String, String> environment = surroundings.environment();
    String uri =
        coordinator != null
            ? coordinator
            : environment.getOrDefault(COORDINATOR_VARIABLE, DEFAULT_COORDINATOR);
    if (givenCredential != null) {
      return withGivenCredential(uri, givenCredential);
    }
    String credential = environment.getOrDefault(CREDENTIAL_VARIABLE, "");
    Matcher own = CREDENTIAL_PARAMETER.matcher(uri);
    boolean namesOwn = own.find();
    if ((credential.isEmpty() && !namesOwn)
        || !CoordinatorUri.of(uri).scheme().equals("incumbent")) {
      return uri;
    }
    if (namesOwn) {
      String files = CoordinatorUri.decode(own.group(1).strip());
      return files.contains("-----BEGIN") ? uri : withCredential(uri, files);
    }
    if (credential.contains("-----BEGIN")) {
      throw new IllegalArgumentException(
          "$" + CREDENTIAL_VARIABLE + " contains PEM text: expected the name of a file");
    }
    return withCredential(uri, credential);
  }

  private static String withGivenCredential(String uri, String credential) {
    if (!CoordinatorUri.of(uri).scheme().equals("incumbent")) {
      throw new IllegalArgumentException(
          "--credential does not apply to coordinator '%s': expected an incumbent:// URI"
              .formatted(CoordinatorUri.of(uri)));
    }
    if (credential.contains("-----BEGIN")) {
      throw new IllegalArgumentException("--credential is PEM text: expected the name of a file");
    }
    return withCredential(uri, credential);
  }

  private static String withCredential(String uri, String credential) {
    Matcher own = CREDENTIAL_PARAMETER.matcher(uri);
    return own.find()
        ? uri.substring(0, own.start(1)) + absolute(credential) + uri.substring(own.end(1))
        : uri.strip() + (uri.contains("?") ? "&" : "?") + "credential=" + absolute(credential);
  }

  /** The value of {@code --credential}, if that option was given. */
  public Optional<String> givenCredential() {
    return Optional.ofNullable(givenCredential);
  }

  /** Escaped for a URI. The command of 'run' inherits that, and may change its directory. */
  private static String absolute(String credential) {
    String files =
        Stream.of(credential.split(",", -1))
            .map(name ->
                name.isBlank() ? name : ProcessText.path(name.strip()).toAbsolutePath().toString())
            .collect(Collectors.joining(","));
    return URLEncoder.encode(files, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /** Whether the option or the environment names a coordinator. */
  public boolean namesCoordinator() {
    return coordinator != null || surroundings.environment().containsKey(COORDINATOR_VARIABLE);
  }

  /** The value of {@code --coordinator}. It may hold a password. */
  public Optional<String> givenCoordinator() {
    return Optional.ofNullable(coordinator);
  }

  /** The coordinator's URI in the form that may be printed. */
  public CoordinatorUri coordinator() {
    return CoordinatorUri.of(coordinatorUri());
  }

  /** Whether the coordinator is the built-in cluster, and not a store. */
  public boolean isBuiltInCluster() {
    return coordinator().scheme().equals("incumbent");
  }

  /**
   * Ends a command that would wait in vain, because the built-in cluster rejects its credential.
   */
  public void requireAccepted(Coordinator connected) {
    CoordinatorHealth health = connected.health();
    if (isBuiltInCluster() && health.problem() == CoordinatorHealth.Problem.DENIED) {
      throw CommandFailedException.badInput(health.why());
    }
  }

  /** Connects with the timeout given, or 5 s. */
  public Coordinator connect() {
    return connect(Optional.of(timeout()), timings());
  }

  /** Connects with the timeout given, or no bound. */
  public Coordinator connectWithoutBound() {
    return connect(givenTimeout(), timings());
  }

  /**
   * The timings of a command that holds no lease. A call to a store may take a quarter of the TTL,
   * so this TTL divides {@code --timeout} among one attempt at each host and the command's own
   * work.
   */
  public LeaseTimings timings() {
    long hosts = coordinator().withoutUserInfo().split("[?;]", 2)[0].split(",", -1).length;
    long wanted = Math.min(4 * timeout().toMillis() / (hosts + 1), PATIENT_TTL.toMillis());
    long usual = Coordinators.defaultTtl(coordinatorUri()).toMillis();
    // The built-in cluster has no such limit, and may reject a longer TTL.
    long millis = isBuiltInCluster() ? usual : Math.max(usual, wanted);
    return LeaseTimings.ofTtl(Duration.ofMillis(millis));
  }

  /** Connects for one answer, and creates nothing. An unused store is empty. */
  public Coordinator connectToRead() {
    return UnusedStore.connectAsEmpty(() -> connectWithoutSetup(Optional.of(timeout())));
  }

  /** Connects like {@link #connectWithoutBound}, but waits until a candidate has used the store. */
  public Coordinator connectToWatch() {
    return connectWithoutSetup(givenTimeout());
  }

  /** Connects like {@link #connect()}, but an unused store is unavailable. Creates nothing. */
  public Coordinator connectToInspect() {
    DatabaseFile.requireExisting(DatabaseFile.urlOf(coordinatorUri()));
    return connectWithoutSetup(Optional.of(timeout()));
  }

  /**
   * An administrator's tables would lock the application out, and its fences would reject an id
   * that Redis derives from another host name.
   */
  private Coordinator connectWithoutSetup(Optional<Duration> callTimeout) {
    String uri = coordinatorUri();
    boolean mayCreate = uri.matches("(?is)\\s*jdbc:h2:(?!.*;IFEXISTS=).*");
    return connect(
        mayCreate ? uri.strip() + ";IFEXISTS=TRUE" : uri,
        new ClientConfig(
            timings(), ProcessLabel.ofThisProcess(), callTimeout, true, false, Optional.empty()));
  }

  /** Connects with these timings. */
  public Coordinator connect(Optional<Duration> callTimeout, LeaseTimings timings) {
    return connect(
        coordinatorUri(), new ClientConfig(timings, ProcessLabel.ofThisProcess(), callTimeout));
  }

  /** Connects with this configuration. */
  public Coordinator connect(ClientConfig config) {
    return connect(coordinatorUri(), config);
  }

  private Coordinator connect(String address, ClientConfig config) {
    String uri = coordinator().text();
    MariadbDriver.requireFor(uri);
    if (!ProcessText.isUtf8(uri)) {
      throw new IllegalArgumentException(
          "$" + COORDINATOR_VARIABLE + " is not valid UTF-8. Write it in UTF-8 or ASCII");
    }
    if (uri.matches("(?s)jdbc:(sqlite:|h2:(?!tcp:|ssl:|mem:)).*")) {
      ProcessText.requireEncodable("coordinator", coordinator().toString());
    }
    Coordinator connected = Coordinators.connect(address, config);
    if (!namesCoordinator()) {
      var _ = connected.observeHealth(this::explainDefault);
    }
    return connected;
  }

  /** Does not wait for the command to fail, because {@code run} and others would keep trying. */
  void explainDefault(CoordinatorHealth health) {
    if (!health.why().equals(CoordinatorHealth.NOT_TRIED)
        && !defaultTried.getAndSet(true)
        && health.state() == CoordinatorHealth.State.UNREACHABLE
        && health.problem() != CoordinatorHealth.Problem.DENIED) {
      output().aside(NO_COORDINATOR);
    }
  }
}
