package dev.incumbent.cli.fence;

import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fencing.ManagedFence;
import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.FenceSettings;
import dev.incumbent.spi.Fences;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that locate a fence in any store, and the calls to that fence. */
final class FenceOptions {
  static final String FOOTER =
      "A database's password is read from $" + DatabaseUrl.PASSWORD + "[_FILE].";

  @Option(
      names = "--url",
      required = true,
      paramLabel = "URI",
      description = "The fence's store: a JDBC URL, or file:///DIRECTORY.")
  private String url = "";

  @Option(
      names = "--scope",
      paramLabel = "SCOPE",
      description = "The fence's scope. Required for a database.")
  private @Nullable String scope;

  @Option(names = "--user", paramLabel = "NAME", description = "The database user.")
  private @Nullable String user;

  @Option(
      names = "--schema",
      paramLabel = "NAME",
      description = "The schema of the fence's table. Default: the connection's current schema.")
  private @Nullable String schema;

  static Duration timeout(GlobalOptions global) {
    return global.givenTimeout().orElse(GlobalOptions.DEFAULT_TIMEOUT);
  }

  ManagedFence open(GlobalOptions global) {
    Map<String, String> options = new HashMap<>();
    Optional.ofNullable(scope).ifPresent(it -> options.put(FenceSettings.SCOPE, it));
    Optional.ofNullable(user).ifPresent(it -> options.put(FenceSettings.USER, it));
    Optional.ofNullable(schema).ifPresent(it -> options.put(FenceSettings.SCHEMA, it));
    return Fences.open(
        url, new FenceSettings(options, global.surroundings().environment(), timeout(global)));
  }

  /** Runs a call that has its own timeout, and removes the URI's secrets from its failure. */
  <T> T call(Callable<T> call) throws Exception {
    try {
      return call.call();
    } catch (IncumbentException e) {
      Failure failure = e.failure();
      String message = CoordinatorUri.of(url).redact(failure.message());
      throw new Failure(failure.code(), message, failure.value(), failure.allowed()).toException();
    }
  }

  /** Like {@link #call}, but fails with {@code ifLate} after the timeout. */
  <T> T callWithin(Duration timeout, FailureCode ifLate, Callable<T> call) throws Exception {
    FutureTask<T> task = new FutureTask<>(() -> call(call));
    Thread thread = new Thread(task, "incumbent-fence");
    thread.setDaemon(true);
    thread.start();
    try {
      return task.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    } catch (TimeoutException e) {
      String message =
          "%s did not respond within %s ms: check the store, or repeat the command with a longer"
              + " --timeout";
      throw Failure.of(ifLate, message.formatted(CoordinatorUri.of(url), timeout.toMillis()))
          .toException();
    }
  }
}
