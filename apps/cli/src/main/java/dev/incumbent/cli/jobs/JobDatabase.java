package dev.incumbent.cli.jobs;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.DatabaseFile;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.fence.DatabaseUrl;
import dev.incumbent.cli.fence.FenceLocation;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Elections;
import dev.incumbent.election.internal.ElectionKind;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.jobs.JobInfo;
import dev.incumbent.jobs.JobStore;
import dev.incumbent.jobs.QueueInfo;
import dev.incumbent.monitor.health.ElectionHealth;
import dev.incumbent.monitor.health.HealthReport;
import dev.incumbent.monitor.read.JobSource;
import dev.incumbent.periodic.JobSchedule;
import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.threads.internal.Daemon;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options that locate the job table, and calls to it that end within {@code --timeout}. A
 * failed call throws a {@link CompletionException}.
 */
public final class JobDatabase {
  /**
   * Driver settings by URL prefix. They keep a mistyped name from creating a database, and a silent
   * server from holding a new connection forever.
   */
  private static final Map<String, List<String>> SETTINGS =
      Map.of(
          "jdbc:sqlite:", List.of("open_mode=2"), // SQLITE_OPEN_READWRITE, without CREATE
          "jdbc:h2:", List.of("IFEXISTS=TRUE", "NETWORK_TIMEOUT=30000"),
          "jdbc:postgresql:", List.of("socketTimeout=30"));

  private static final Pattern PASSWORD =
      Pattern.compile("(?i)([?&])password=[^&]*&?|(;)password=[^;]*;?");

  @Option(
      names = "--url",
      paramLabel = "JDBC-URL",
      description = {
        "The JDBC URL of the application's database. Default: the coordinator, if that is a "
            + "database.",
        "The password is read from $" + DatabaseUrl.PASSWORD + "[_FILE]."
      })
  private @Nullable String url;

  @Option(names = "--user", paramLabel = "NAME", description = "The database user.")
  private @Nullable String user;

  @Option(
      names = "--schema",
      paramLabel = "NAME",
      description = "The schema of the job table. Default: the connection's current schema.")
  private @Nullable String schema;

  private final GlobalOptions options;

  public JobDatabase(GlobalOptions options) {
    this.options = options;
  }

  /**
   * The job table, without connecting; empty if no option and no coordinator names a database.
   *
   * @throws IllegalArgumentException if the options are invalid
   */
  public Optional<JobSource> source() {
    if (url != null || user != null || schema != null) {
      var _ = store();
    } else if (!isCoordinatorDatabase()) {
      return Optional.empty();
    }
    String label = CoordinatorUri.of(url == null ? options.coordinatorUri() : url).toString();
    List<String> arguments = new ArrayList<>();
    Optional.ofNullable(user).ifPresent(it -> arguments.addAll(List.of("--user", it)));
    Optional.ofNullable(schema).ifPresent(it -> arguments.addAll(List.of("--schema", it)));
    // Without its settings, the URL could lose TLS or select another schema.
    boolean showsUrl = label.equals(url);
    if (showsUrl) {
      arguments.addAll(List.of("--url", label));
    }
    return Optional.of(
        new JobSource(
            label, List.copyOf(arguments), url != null && !showsUrl, timeout(), this::store));
  }

  /**
   * The options with which a later command finds the same table. A note says what they leave out. A
   * URL from the environment is not repeated.
   */
  List<String> argumentsWithoutSecrets() {
    List<String> arguments = new ArrayList<>();
    Optional<String> login = Optional.ofNullable(user);
    Optional<String> given =
        Optional.ofNullable(url).or(() -> options.givenCoordinator().map(DatabaseFile::urlOf));
    if (given.isPresent()) {
      CoordinatorUri uri = CoordinatorUri.of(given.get().strip());
      login = login.or(() -> uri.userInfo().map(CoordinatorUri.UserInfo::user));
      String shown =
          PASSWORD.matcher(uri.withoutUserInfo()).replaceAll("$1$2").replaceFirst("[?&;]$", "");
      // H2 escapes a semicolon in a password with a backslash.
      if (FenceLocation.mayHaveSecret(shown) || uri.text().contains("\\;")) {
        shown = "<the same URL>";
        options.output().warn("the URL may hold a secret, so the command has a placeholder for it");
      } else if (PASSWORD.matcher(uri.text()).find()
          || uri.userInfo().flatMap(CoordinatorUri.UserInfo::password).isPresent()) {
        options.output().warn("the command omits the URL's password. Set $" + DatabaseUrl.PASSWORD);
      }
      arguments.addAll(List.of("--url", shown));
    }
    login.ifPresent(it -> arguments.addAll(List.of("--user", it)));
    Optional.ofNullable(schema).ifPresent(it -> arguments.addAll(List.of("--schema", it)));
    return arguments;
  }

  /**
   * Judges the elections together with the job table, which is read only if one of them needs it.
   * If that fails, the runs of its jobs are unknown, and a warning says why.
   */
  public List<ElectionHealth> judge(List<Elections.Listed> elections) {
    Instant at = Instant.now();
    Optional<JobSource> source = source();
    HealthReport report = HealthReport.of(elections, at);
    List<ElectionHealth> judged = report.elections();
    if (source.isEmpty() || judged.stream().noneMatch(ElectionHealth::hasUnknownRuns)) {
      return judged;
    }
    try {
      return report.withJobs(read(JobStore::list), Instant.now(), _ -> false);
    } catch (CompletionException e) {
      if (!source.get().isDefault() || !isMissing(e)) {
        Throwable cause = e.getCause() == null ? e : e.getCause();
        options.output().warn("the runs of jobs are unknown: " + cause.getMessage());
      }
      return judged;
    }
  }

  /** Says that the job of this election is paused in the table, or that this is unknown. */
  public Optional<String> describePause(ElectionName election) {
    ElectionKind kind = ElectionKind.of(election);
    if (!kind.isJob()) {
      return Optional.empty();
    }
    String job = kind.findBelowJobs().orElseThrow();
    String remedy = ". Run 'incumbent jobs resume " + job + "'";
    String unknown =
        "job '" + job + "' may still be paused in its table, which was not read" + remedy;
    if (source().isEmpty()) {
      return Optional.of(unknown + " with --url");
    }
    try {
      return read(JobStore::list).stream()
          .filter(it -> it.name().equals(job) && it.paused())
          .findAny()
          .map(_ -> "job '" + job + "' is still paused" + remedy);
    } catch (CompletionException e) {
      return Optional.of(unknown + (isMissing(e) ? " with --url" : ""));
    }
  }

  /** The queue's faults; empty if there is no database, or it has no queue. */
  public Optional<List<String>> checkQueue() {
    return source().flatMap(_ -> read(it -> it.queue().check()));
  }

  /** A name is both after a scheduled job has become a queued one, until the old is removed. */
  record JobKinds(boolean isScheduled, boolean isQueued) {}

  /** Fails if the name is neither. */
  JobKinds kindsOf(String job) {
    try {
      JobInfo _ = read(store -> store.get(job));
    } catch (CompletionException e) {
      List<QueueInfo> queues = isMissing(e) ? read(it -> it.queue().list()) : List.of();
      if (queues.stream().anyMatch(it -> it.name().equals(job))) {
        return new JobKinds(false, true);
      }
      String message = "There is no job '" + job + "'. 'incumbent jobs list' prints the names.";
      throw queues.isEmpty()
          ? e
          : new CompletionException(Failure.of(FailureCode.NOT_FOUND, message).toException());
    }
    return new JobKinds(true, queues().stream().anyMatch(it -> it.name().equals(job)));
  }

  record AllJobs(List<JobInfo> scheduled, List<QueueInfo> queued) {}

  /** Fails if the job table is missing, unless there are queued jobs. */
  AllJobs all() {
    try {
      return new AllJobs(read(JobStore::list), queues());
    } catch (CompletionException e) {
      List<QueueInfo> queued = isMissing(e) ? read(it -> it.queue().list()) : List.of();
      if (queued.isEmpty()) {
        throw e;
      }
      return new AllJobs(List.of(), queued);
    }
  }

  /** A queue that cannot be read must not block the commands for scheduled jobs. */
  List<QueueInfo> queues() {
    try {
      return read(it -> it.queue().list());
    } catch (CompletionException e) {
      options
          .output()
          .warn(
              "queued jobs are left out: "
                  + Objects.requireNonNullElse(e.getCause(), e).getMessage());
      return List.of();
    }
  }

  /** Whether a call failed because the table or the job does not exist. */
  static boolean isMissing(CompletionException e) {
    return e.getCause() instanceof IncumbentException cause
        && cause.code() == FailureCode.NOT_FOUND;
  }

  <T> T read(Function<JobStore, T> call) {
    return call(call, FailureCode.UNAVAILABLE, "Check the URL, or raise --timeout");
  }

  /** Call {@link #read} first, so that an unreachable database is not an unknown outcome. */
  <T> T write(Function<JobStore, T> call) {
    return call(
        call,
        FailureCode.OUTCOME_UNKNOWN,
        "The change may still take effect: check with 'incumbent jobs list'");
  }

  private <T> T call(Function<JobStore, T> call, FailureCode onTimeout, String remedy) {
    JobStore store = store();
    Duration timeout = timeout();
    FutureTask<T> result = new FutureTask<>(() -> call.apply(store));
    Daemon.start("incumbent-jobs", result);
    try {
      return result.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw new CompletionException(e.getCause());
    } catch (TimeoutException | InterruptedException e) {
      if (e instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      String message =
          "the database did not answer within " + JobSchedule.text(timeout) + ". " + remedy;
      throw new CompletionException(CommandFailedException.of(Failure.of(onTimeout, message)));
    }
  }

  private Duration timeout() {
    return options.givenTimeout().orElse(GlobalOptions.DEFAULT_TIMEOUT);
  }

  private boolean isCoordinatorDatabase() {
    return options.coordinator().scheme().equals("jdbc");
  }

  private JobStore store() {
    if (url == null && !isCoordinatorDatabase()) {
      throw new IllegalArgumentException(
          "--url is missing, and the coordinator is not a database: expected the JDBC URL of "
              + "the application's database");
    }
    String text = url == null ? DatabaseFile.urlOf(options.coordinatorUri()) : url.strip();
    DatabaseFile.requireExisting(text);
    DataSource database =
        DatabaseUrl.open(
            withSettings(text), Optional.ofNullable(user), options.surroundings().environment());
    return schema == null ? JobStore.of(database) : JobStore.of(database, schema);
  }

  /** A setting that the URL already has is left as it is. */
  private static String withSettings(String url) {
    String driver = CoordinatorUri.of(url).text().replaceFirst("(?s)(:.*?:).*", "$1");
    String extended = url;
    for (String setting : SETTINGS.getOrDefault(driver, List.of())) {
      if (!url.matches("(?is).*[?&;]" + setting.split("=", 2)[0] + "=.*")) {
        extended +=
            (driver.equals("jdbc:h2:") ? ";" : extended.contains("?") ? "&" : "?") + setting;
      }
    }
    return extended;
  }
}
