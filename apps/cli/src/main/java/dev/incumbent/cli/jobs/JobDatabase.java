package dev.incumbent.cli.jobs;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.fence.DatabaseUrl;
import dev.incumbent.client.Daemon;
import dev.incumbent.client.job.JobSchedule;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.jobs.JobStore;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options that locate the job table, and calls to it that end within {@code --timeout}. A
 * failed call throws a {@link CompletionException}.
 */
final class JobDatabase {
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

  JobDatabase(GlobalOptions options) {
    this.options = options;
  }

  <T> T read(Function<JobStore, T> call) {
    return call(call, FailureCode.UNAVAILABLE, "Check the URL, or raise --timeout");
  }

  /** Call {@link #read} first, so that an unreachable database is not an unknown outcome. */
  boolean write(Function<JobStore, Boolean> call) {
    return call(
        call,
        FailureCode.OUTCOME_UNKNOWN,
        "The change may still take effect: check with 'incumbent jobs list'");
  }

  private <T> T call(Function<JobStore, T> call, FailureCode onTimeout, String remedy) {
    JobStore store = store();
    Duration timeout = options.givenTimeout().orElse(GlobalOptions.DEFAULT_TIMEOUT);
    FutureTask<T> result = new FutureTask<>(() -> call.apply(store));
    Daemon.thread("incumbent-jobs", result).start();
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

  private JobStore store() {
    if (url == null && !options.coordinatorUri().startsWith("jdbc:")) {
      throw new IllegalArgumentException(
          "--url is missing, and the coordinator is not a database: expected the JDBC URL of "
              + "the application's database");
    }
    DataSource database =
        DatabaseUrl.open(
            url == null ? options.coordinatorUri() : url,
            Optional.ofNullable(user),
            options.surroundings().environment());
    return schema == null ? JobStore.of(database) : JobStore.of(database, schema);
  }
}
