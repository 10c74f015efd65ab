package dev.incumbent.cli.jobs;

import com.google.gson.JsonObject;
import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.error.FailureCode;
import dev.incumbent.jobs.JobInfo;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import dev.incumbent.jobs.internal.JobArguments;
import dev.incumbent.monitor.format.JobTableOutput;
import dev.incumbent.periodic.JobSchedule;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code jobs run}: requests an extra run, and waits until a replica has started it. */
@Command(
    name = "run",
    description = {
      "Requests one extra run of a job, and waits until a replica starts it.",
      "Exits with 1 if none does in time. The request then stays queued.",
      "For a queued job, it makes rows due, and does not wait."
    })
public final class RunJobCommand extends JobsCommand.JobsSubcommand implements Callable<Integer> {
  private static final long POLL_MILLIS = 250;

  /** A fast job may have run again by the time of the next poll. */
  private static final int SEARCHED_RUNS = 10;

  /** How many runs {@code --for} searches for one of the same instant. */
  private static final int COMPARED_RUNS = 10_000;

  @Option(
      names = "--wait",
      paramLabel = "D",
      description = "How long to wait for the start. With 0, only queue the request. Default: 10s.")
  private Duration wait = Duration.ofSeconds(10);

  @Option(
      names = "--for",
      paramLabel = "INSTANT",
      description = {
        "The past instant that the run is for, as 'jobs history' prints it. Default: now.",
        "If that instant is running or has succeeded, it warns, and runs it again."
      })
  private @Nullable String scheduledFor;

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description =
          "Retry this key's failed rows of a queued job, or else make its waiting row due. Exits with 1 if it has neither.")
  private @Nullable String key;

  @Option(names = "--failed", description = "Retry all failed and unknown rows of a queued job.")
  private boolean failed;

  public RunJobCommand(GlobalOptions options) {
    super(options);
  }

  @Override
  public Integer call() throws InterruptedException {
    if (key == null && !failed) {
      return requestRun();
    }
    if (scheduledFor != null || (key != null && failed)) {
      throw CommandFailedException.badInput("give only one of --key, --failed and --for");
    }
    rows().run(Optional.ofNullable(key));
    return ExitCode.DONE;
  }

  private int requestRun() throws InterruptedException {
    Optional<Instant> instant = Optional.ofNullable(scheduledFor).map(JobArguments::parseInstant);
    JobInfo before = requireScheduled("name its rows with --key=KEY or --failed");
    long known = before.lastRun().map(RunRecord::number).orElse(0L);
    if (instant.isPresent() && before.runRequested()) {
      options.output().aside("a run is already requested, possibly for this instant");
    } else {
      instant.ifPresent(this::warnOfDuplicate);
    }
    boolean isNew =
        database.write(
            store -> instant.isPresent() ? store.runNow(job, instant.get()) : store.runNow(job));
    if (!isNew && instant.isPresent()) {
      throw CommandFailedException.of(
          FailureCode.COMPARE_FAILED,
          "no run for %s was requested, because an earlier request of job '%s' is still waiting. Try again when that has started"
              .formatted(instant.get(), job));
    }
    if (!isNew) {
      options.output().aside("an earlier request is still waiting, and stands for this one too");
    } else if (instant.isEmpty()) {
      JobArguments.failedInstant(before)
          .map(
              "this run is for the present time. To make up for the last one, use --for %s"
                  ::formatted)
          .ifPresent(options.output()::aside);
    }
    Optional<RunRecord> run = wait.isZero() ? Optional.empty() : awaitStart(known);
    JsonObject object = new JsonObject();
    object.addProperty("job", job);
    object.addProperty("alreadyRequested", !isNew);
    object.add("run", run.map(JobTableOutput::json).orElse(null));
    String text =
        run.map(it -> "job '" + job + "' has started: run " + JobTableOutput.line(it))
            .orElse("a run of job '" + job + "' is queued");
    options.output().answer(() -> text, () -> object);
    return ExitCode.DONE;
  }

  /** This is only advice, so a failed read must not prevent the request. */
  private void warnOfDuplicate(Instant instant) {
    try {
      JobArguments.findDuplicate(database.read(store -> store.history(job, COMPARED_RUNS)), instant)
          .map(it ->
              "run %s for this instant %s, so another run may duplicate its effects"
                  .formatted(
                      it.number(),
                      it.state() == RunState.SUCCEEDED ? "has succeeded" : "is still active"))
          .ifPresent(options.output()::warn);
    } catch (CompletionException e) {
      String cause = Objects.requireNonNullElse(e.getCause(), e).getMessage();
      options.output().warn("cannot check whether this instant has already run: " + cause);
    }
  }

  private Optional<RunRecord> awaitStart(long known) throws InterruptedException {
    long startNanos = System.nanoTime();
    try {
      JobInfo info = database.read(store -> store.get(job));
      while (info.runRequested()) {
        if (System.nanoTime() - startNanos >= wait.toNanos()) {
          throw notStarted(info);
        }
        Thread.sleep(POLL_MILLIS);
        info = database.read(store -> store.get(job));
      }
      // A request that starts a waiting retry adds no run.
      return database.read(store -> store.history(job, SEARCHED_RUNS)).stream()
          .filter(it -> it.number() > known && it.isManual())
          .findFirst()
          .or(info::lastRun);
    } catch (CompletionException _) {
      // Exit code 3 would say that nothing was changed, and invite a second request.
      throw CommandFailedException.of(
          FailureCode.OUTCOME_UNKNOWN,
          ("a run of job '%s' was requested, but the database became unavailable before it"
                  + " was seen to start. Check with 'incumbent jobs history'")
              .formatted(job));
    }
  }

  private CommandFailedException notStarted(JobInfo info) {
    String why =
        info.lastRun()
            .filter(it ->
                it.state() == RunState.RUNNING
                    || (it.state() == RunState.RETRYING && scheduledFor != null))
            .map(it -> "It starts after run " + it.number() + ", which has not ended")
            .orElseGet(this::whyIdle);
    return CommandFailedException.of(
        FailureCode.NOT_FOUND,
        "no replica has picked up job '%s' within %s. The request stays queued. %s"
            .formatted(job, JobSchedule.text(wait), why));
  }

  private String whyIdle() {
    Optional<Boolean> paused = isElectionPaused();
    return paused.orElse(false)
        ? "Its election is paused. Run 'incumbent resume " + election() + "'"
        : "Check that an application with this job is running and can reach its coordinator"
            + (paused.isEmpty() ? ", and that '" + election() + "' is not paused" : "");
  }
}
