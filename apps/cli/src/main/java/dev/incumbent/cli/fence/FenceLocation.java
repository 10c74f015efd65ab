package dev.incumbent.cli.fence;

import dev.incumbent.cli.DatabaseFile;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.ProcessText;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fencing.ManagedFence;
import dev.incumbent.output.ShellWords;
import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.FenceSettings;
import dev.incumbent.spi.Fences;
import dev.incumbent.spi.Secrets;
import dev.incumbent.threads.internal.Daemon;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;

/**
 * A fence as the command line names it, {@code URI[#OPTION=VALUE&…]}, and the calls to that fence.
 * Immutable.
 */
public final class FenceLocation {
  /** The variable in which {@code run} passes the fence for {@code fence put} to its command. */
  public static final String VARIABLE = "INCUMBENT_FENCE";

  /** The option that replaces the name under which an election records the fence. */
  private static final String NAME = "name";

  /** As in the library: a request may have to look up credentials and transfer 16 MiB. */
  private static final Duration S3_TIMEOUT = Duration.ofSeconds(30);

  private static final Set<String> SCOPED = Set.of("jdbc", "mongodb", "mongodb+srv");

  private static final Pattern OPTIONS =
      Pattern.compile("#([a-z]+=[^#&@]*(?:&[a-z]+=[^#&@]*)*)\\z");

  private static final Pattern SECRET =
      Pattern.compile("(?i)[?&;#][\\w.-]*(pas+w|pass|pwd|secret|token|key|cred|jaas)[\\w.-]*=");

  private static final Pattern ONLY_USER = Pattern.compile("(jdbc:postgresql:[^?]*)\\?user=(\\w+)");

  private final String text;
  private final CoordinatorUri uri;
  private final Map<String, String> options;

  private FenceLocation(String text, CoordinatorUri uri, Map<String, String> options) {
    this.text = text;
    this.uri = uri;
    this.options = options;
  }

  /** Parses any text. The URI is validated by {@link #open}. */
  public static FenceLocation of(String text) {
    Matcher fragment = OPTIONS.matcher(text);
    if (!fragment.find()) {
      return new FenceLocation(text, CoordinatorUri.of(text), Map.of());
    }
    Map<String, String> options = new TreeMap<>();
    for (String option : fragment.group(1).split("&", -1)) {
      String[] pair = option.split("=", 2);
      options.put(pair[0], CoordinatorUri.decode(pair[1]));
    }
    return new FenceLocation(text, CoordinatorUri.of(text.substring(0, fragment.start())), options);
  }

  /** Returns a copy that has this option, unless it is set already. */
  FenceLocation withDefault(String option, String value) {
    Map<String, String> more = new TreeMap<>(options);
    more.putIfAbsent(option, value);
    return new FenceLocation(text, uri, more);
  }

  /** Returns a copy in which a database's scope defaults to the election's name. */
  public FenceLocation forElection(String election) {
    return SCOPED.contains(uri.scheme()) ? withDefault(FenceSettings.SCOPE, election) : this;
  }

  /** The name that the user gave the fence. */
  public Optional<String> findName() {
    return findOption(NAME);
  }

  /** Whether this fence's database can have protected tables. */
  public boolean isPostgres() {
    return uri.text().startsWith("jdbc:postgresql:");
  }

  boolean isMissingDatabase() {
    return DatabaseFile.isMissing(uri.text());
  }

  boolean isJdbc() {
    return uri.scheme().equals("jdbc");
  }

  /** For commands that a PostgreSQL proxy answers itself, but only in the simple protocol. */
  public DataSource databaseWithSimpleQueries(GlobalOptions global) {
    String url = uri.text() + (uri.text().contains("?") ? "&" : "?") + "preferQueryMode=simple";
    return new FenceLocation(text, CoordinatorUri.of(url), options).database(global);
  }

  DataSource database(GlobalOptions global) {
    return DatabaseUrl.open(
        uri.text(), findOption(FenceSettings.USER), global.surroundings().environment());
  }

  Optional<String> findOption(String option) {
    return Optional.ofNullable(options.get(option));
  }

  /** The text that was parsed, unless it may contain a secret. */
  public Optional<String> findTextWithoutSecrets() {
    boolean isFile = uri.scheme().equals("file");
    return !isFile && mayHaveSecret(text) ? Optional.empty() : Optional.of(text);
  }

  /** Whether a URI has a login, or a setting whose name suggests a secret. */
  public static boolean mayHaveSecret(String uri) {
    return uri.contains("@") || SECRET.matcher(uri).find() || !Secrets.mask(uri).equals(uri);
  }

  /** Returns the shell command that creates this fence. */
  public String createCommand(ElectionName election, GlobalOptions global) {
    Matcher user = ONLY_USER.matcher(uri.text());
    CoordinatorUri url = user.matches() ? CoordinatorUri.of(user.group(1)) : uri;
    FenceLocation all = user.matches() ? withDefault(FenceSettings.USER, user.group(2)) : this;
    StringBuilder command = new StringBuilder("incumbent fence create --url " + word(url));
    for (String name : List.of(FenceSettings.USER, FenceSettings.SCHEMA, FenceSettings.SCOPE)) {
      all.findOption(name)
          .ifPresent(it -> command.append(" --" + name + " " + ShellWords.quote(it)));
    }
    command.append(" --election " + ShellWords.quote(election.value()));
    global
        .givenCoordinator()
        .ifPresent(it -> command.append(" --coordinator " + word(CoordinatorUri.of(it))));
    return command.toString();
  }

  /** A URI's settings can be secret, so one that has any is not printed. */
  private static String word(CoordinatorUri uri) {
    return uri.text().equals(uri.toString()) ? ShellWords.quote(uri.text()) : "<the same URI>";
  }

  /** Rejects a name that this JVM could not pass to the file system in its locale. */
  void requireEncodable(String what, String name) {
    if (uri.scheme().equals("file")) {
      ProcessText.requireEncodable(what, name);
    }
  }

  /** Opens the fence without contacting its store. */
  public ManagedFence open(GlobalOptions global) {
    requireEncodable("fence", CoordinatorUri.decode(uri.text()));
    Map<String, String> own = new TreeMap<>(options);
    own.remove(NAME);
    return Fences.open(
        uri.text(), new FenceSettings(own, global.surroundings().environment(), timeout(global)));
  }

  /** Returns the timeout that was given, or the default for this kind of fence. */
  Duration timeout(GlobalOptions global) {
    return uri.scheme().equals("s3") ? global.givenTimeout().orElse(S3_TIMEOUT) : global.timeout();
  }

  /** Removes the URI's secrets from a failure. */
  public Failure redact(Failure failure) {
    return new Failure(
        failure.code(), uri.redact(failure.message()), failure.value(), failure.allowed());
  }

  /** Runs a call that has its own timeout, and removes the URI's secrets from its failure. */
  <T> T call(Callable<T> call) throws Exception {
    try {
      return call.call();
    } catch (IncumbentException e) {
      throw redact(e.failure()).toException();
    }
  }

  /** Like {@link #call}, but fails with {@code ifLate} after the timeout. */
  public <T> T callWithin(Duration timeout, FailureCode ifLate, Callable<T> call) throws Exception {
    FutureTask<T> task = new FutureTask<>(() -> call(call));
    Daemon.start("incumbent-fence", task);
    try {
      return task.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    } catch (TimeoutException _) {
      String message =
          "%s did not respond within %s ms: check the store, or repeat the command with a longer"
              + " --timeout";
      throw Failure.of(ifLate, message.formatted(uri, timeout.toMillis())).toException();
    }
  }

  /** Returns the URI without its secrets and options. */
  @Override
  public String toString() {
    return uri.toString();
  }
}
