package dev.incumbent.cli.jobs;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.Waiting;
import dev.incumbent.cli.jobs.JobDatabase.JobKinds;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.internal.ElectionKind;
import dev.incumbent.error.FailureCode;
import dev.incumbent.jobs.JobInfo;
import dev.incumbent.jobs.QueueInfo;
import dev.incumbent.jobs.RunQueries;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import dev.incumbent.monitor.format.JobTableOutput;
import dev.incumbent.output.Output;
import dev.incumbent.output.ShellWords;
import dev.incumbent.periodic.JobStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code jobs}: groups the commands for the jobs in an application's database. */
@Command(
    name = "jobs",
    description = {
      "Inspects and controls the scheduled and queued jobs in an application's database.",
      "'list' also shows the scheduled commands of 'incumbent run'.",
      "Exits with 1 if the job or its table does not exist, and with 3 if the database"
          + " is unreachable or rejects the user."
    },
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      ListJobsCommand.class,
      JobsCommand.ShowHistory.class,
      RunJobCommand.class,
      JobsCommand.CancelJob.class,
      JobsCommand.SkipJob.class,
      JobsCommand.PauseJob.class,
      JobsCommand.ResumeJob.class,
      JobsCommand.RemoveJob.class
    })
public final class JobsCommand {
  /** Alerts and the dashboard name a job by its election. */
  public static final class JobNameConverter implements ITypeConverter<String> {
    @Override
    public String convert(String name) {
      return name.replaceFirst("^" + ElectionKind.JOB_PREFIX, "");
    }
  }

  /** What the subcommands share. */
  abstract static class TableSubcommand {
    @Mixin final JobDatabase database;
    final GlobalOptions options;

    TableSubcommand(GlobalOptions options) {
      this.options = options;
      this.database = new JobDatabase(options);
    }

    /** Those of the elections that are paused; empty without a coordinator that can be read. */
    final Optional<List<ElectionName>> findPaused(List<ElectionName> elections) {
      if (!options.namesCoordinator()) {
        return Optional.empty();
      }
      try (Coordinator coordinator = options.connectToInspect()) {
        Predicate<ElectionName> isPaused =
            election ->
                Waiting.on(coordinator.elections().find(election, Freshness.LINEARIZABLE))
                    .value()
                    .filter(it -> it.view().conditions().paused())
                    .isPresent();
        return Optional.of(elections.stream().filter(isPaused).toList());
      } catch (CompletionException | IllegalArgumentException _) {
        return Optional.empty();
      }
    }

    final void printPaused(String job, boolean paused, boolean changed) {
      String change = paused ? "is paused; a running attempt continues" : "is resumed";
      String noChange = paused ? "was already paused" : "was not paused";
      JsonObject object = new JsonObject();
      object.addProperty("job", job);
      object.addProperty("paused", paused);
      object.addProperty("changed", changed);
      options
          .output()
          .answer(() -> "job '" + job + "' " + (changed ? change : noChange), () -> object);
    }
  }

  /** A subcommand for one job. */
  abstract static class JobsSubcommand extends TableSubcommand {
    @Parameters(
        paramLabel = "NAME",
        index = "0",
        converter = JobNameConverter.class,
        description = "The job, or its election job/NAME.")
    String job = "";

    JobsSubcommand(GlobalOptions options) {
      super(options);
    }

    final QueuedRows rows() {
      return new QueuedRows(database, job, options.output());
    }

    /** Fails if there is no such job, and with the remedy if it is a queued one. */
    final JobInfo requireScheduled(String remedy) {
      try {
        return database.read(store -> store.get(job));
      } catch (CompletionException e) {
        if (JobDatabase.isMissing(e) && database.kindsOf(job).isQueued()) {
          throw CommandFailedException.badInput("'" + job + "' is a queued job: " + remedy);
        }
        throw e;
      }
    }

    final ElectionName election() {
      return new ElectionName(ElectionKind.JOB_PREFIX + job);
    }

    /** Empty if no coordinator is given, or it cannot be read. */
    final Optional<Boolean> isElectionPaused() {
      return findPaused(List.of(election())).map(it -> !it.isEmpty());
    }
  }

  /** {@code jobs history}. */
  @Command(
      name = "history",
      description = "Lists a job's runs, newest first, or a queued job's failed rows.")
  public static final class ShowHistory extends JobsSubcommand implements Runnable {
    private static final int MAX_LIMIT = 100_000;

    @Option(
        names = "--limit",
        paramLabel = "N",
        description = "List at most N runs. Default: 20, or all with --since.")
    private int limit = 20;

    @Option(
        names = "--since",
        paramLabel = "RUN",
        description = "List the runs back to the one with this number.")
    private @Nullable Long since;

    @Spec private CommandSpec spec = CommandSpec.create();

    public ShowHistory(GlobalOptions options) {
      super(options);
    }

    @Override
    public void run() {
      if (since != null && !spec.commandLine().getParseResult().hasMatchedOption("--limit")) {
        limit = MAX_LIMIT;
      }
      long oldest = Objects.requireNonNullElse(since, 1L);
      if (oldest < 1) {
        throw new IllegalArgumentException(
            "--since '" + oldest + "' is out of range: allowed 1 or more");
      }
      if (limit < 1 || limit > MAX_LIMIT) {
        throw new IllegalArgumentException(
            "--limit '" + limit + "' is out of range: allowed 1 to " + MAX_LIMIT);
      }
      if (since != null) {
        JobInfo _ = requireScheduled("its rows have no numbers, so leave out --since");
      } else {
        JobKinds kinds = database.kindsOf(job);
        if (kinds.isQueued()) {
          rows().printFailed(limit);
        }
        if (!kinds.isScheduled()) {
          return;
        }
      }
      Output output = options.output();
      List<RunRecord> runs =
          database.read(store -> new RunQueries(store).since(job, oldest, limit));
      runs.forEach(
          run -> output.answer(() -> JobTableOutput.line(run), () -> JobTableOutput.json(run)));
      if (runs.isEmpty()) {
        output.aside(
            "job '" + job + "' has " + (oldest == 1 ? "not run" : "no run " + oldest) + " yet");
      } else if (since != null && runs.size() < limit && runs.getLast().number() > oldest) {
        output.aside("the runs before " + runs.getLast().number() + " are no longer recorded");
      }
    }
  }

  /** {@code jobs cancel}. */
  @Command(
      name = "cancel",
      description = {
        "Cancels the run that is running or waiting, so that it is not retried.",
        "Its replica interrupts it at the next poll. Later scheduled runs are not affected."
      })
  public static final class CancelJob extends JobsSubcommand implements Runnable {
    @Option(
        names = "--key",
        paramLabel = "KEY",
        description = "Delete this key's run or schedule, and its failed rows, from a queued job.")
    private @Nullable String key;

    @Option(names = "--failed", description = "With --key, delete only the key's failed rows.")
    private boolean failed;

    public CancelJob(GlobalOptions options) {
      super(options);
    }

    @Override
    public void run() {
      if (key != null) {
        rows().cancel(key, failed);
        return;
      }
      if (failed) {
        throw CommandFailedException.badInput("--failed needs the key of the rows: add --key=KEY");
      }
      JobInfo before = requireScheduled("name the row with --key=KEY");
      boolean changed = database.write(store -> store.cancel(job));
      String run =
          before
              .lastRun()
              .filter(it -> it.state() == RunState.RUNNING || it.state() == RunState.RETRYING)
              .map(it -> "run " + it.number())
              .orElse(before.runRequested() ? "the requested run" : "the current run");
      String text =
          changed
              ? run + " of job '" + job + "' is cancelled"
              : "job '" + job + "' has no running or waiting run";
      JsonObject object = new JsonObject();
      object.addProperty("job", job);
      object.addProperty("changed", changed);
      options.output().answer(() -> text, () -> object);
    }
  }

  /** {@code jobs skip}. */
  @Command(name = "skip", description = "Skips a job's next scheduled run. This cannot be undone.")
  public static final class SkipJob extends JobsSubcommand implements Runnable {
    public SkipJob(GlobalOptions options) {
      super(options);
    }

    @Override
    public void run() {
      JobInfo _ = requireScheduled("pause it, or cancel a key");
      Instant skipped =
          database
              .write(store -> store.skipNext(job))
              .orElseThrow(() ->
                  CommandFailedException.of(
                      FailureCode.NOT_FOUND, "job '" + job + "' has no scheduled run to skip"));
      JsonObject object = new JsonObject();
      object.addProperty("job", job);
      object.addProperty("skippedAtMillis", skipped.toEpochMilli());
      options
          .output()
          .answer(
              () -> "job '" + job + "' skips its run at " + JobStatus.text(skipped), () -> object);
    }
  }

  /** {@code jobs pause}. */
  @Command(
      name = "pause",
      description = "Suspends the scheduled runs and retries of one job or all.")
  public static final class PauseJob extends TableSubcommand implements Runnable {
    @Parameters(
        paramLabel = "NAME",
        arity = "0..1",
        converter = JobNameConverter.class,
        description = "The job, or its election job/NAME.")
    private @Nullable String name;

    @Option(
        names = "--all",
        description =
            "Pause every job in the table, and print the command that resumes those that were not paused before."
                + " It is also printed after a failure, and never has the URL's password.")
    private boolean all;

    public PauseJob(GlobalOptions options) {
      super(options);
    }

    @Override
    public void run() {
      String job = name;
      if (all == (job != null)) {
        throw new IllegalArgumentException(
            (all ? "--all cannot be used with a name" : "the job is missing")
                + ": expected either NAME or --all");
      }
      if (job == null) {
        pauseAll();
      } else {
        JobKinds kinds = database.kindsOf(job);
        boolean changed = kinds.isScheduled() && database.write(it -> it.pause(job));
        changed |= kinds.isQueued() && database.write(it -> it.queue().pause(job));
        printPaused(job, true, changed);
      }
    }

    /**
     * Prints the command also after a failure. It then includes the job whose outcome is unknown.
     */
    private void pauseAll() {
      JobDatabase.AllJobs jobs = database.all();
      List<String> paused = new ArrayList<>();
      try {
        for (JobInfo job : jobs.scheduled()) {
          pause(
              job.name(),
              paused,
              () -> !job.paused() && database.write(it -> it.pause(job.name())));
        }
        for (QueueInfo job : jobs.queued()) {
          pause(
              job.name(),
              paused,
              () -> !job.paused() && database.write(it -> it.queue().pause(job.name())));
        }
      } catch (CompletionException e) {
        options
            .output()
            .warn(
                "not all jobs are paused: job '"
                    + paused.getLast()
                    + "' may be, and later ones are unchanged");
        throw e;
      } finally {
        printResume(paused, options.output());
      }
    }

    private void pause(String job, List<String> paused, BooleanSupplier write) {
      paused.add(job);
      boolean changed = false;
      try {
        changed = write.getAsBoolean();
        printPaused(job, true, changed);
      } catch (CompletionException e) {
        if (!JobDatabase.isMissing(e)) {
          throw e;
        }
      }
      if (!changed) {
        paused.removeLast();
      }
    }

    private void printResume(List<String> jobs, Output output) {
      String command =
          jobs.isEmpty()
              ? null
              : Stream.concat(database.argumentsWithoutSecrets().stream(), jobs.stream())
                  .map(ShellWords::quote)
                  .collect(Collectors.joining(" ", "incumbent jobs resume ", ""));
      JsonArray names = new JsonArray();
      jobs.forEach(names::add);
      JsonObject object = new JsonObject();
      object.add("jobs", names);
      object.addProperty("resumeCommand", command);
      output.answer(
          () ->
              command == null
                  ? "no job was paused, so there is nothing to resume"
                  : "to resume these jobs, run:\n" + command,
          () -> object);
    }
  }

  /** {@code jobs resume}. */
  @Command(
      name = "resume",
      description = "Resumes paused jobs. By default, each runs once if it missed any runs.",
      footer = "If one of the jobs has been removed, it resumes the others and exits with 1.")
  public static final class ResumeJob extends JobsSubcommand implements Runnable {
    @Parameters(
        paramLabel = "NAME",
        index = "1..*",
        converter = JobNameConverter.class,
        description = "Further jobs.")
    private List<String> more = new ArrayList<>();

    @Option(names = "--no-catch-up", description = "Drop the scheduled runs that are due.")
    private boolean noCatchUp;

    public ResumeJob(GlobalOptions options) {
      super(options);
    }

    /** A job that was removed during the pause fails the command, but holds no other job back. */
    @Override
    public void run() {
      Output output = options.output();
      List<ElectionName> resumed = new ArrayList<>();
      List<String> refused = new ArrayList<>();
      Optional<CompletionException> missing = Optional.empty();
      for (String name : Stream.concat(Stream.of(job), more.stream()).toList()) {
        try {
          JobKinds kinds = database.kindsOf(name);
          boolean changed =
              kinds.isScheduled()
                  && database.write(
                      store -> noCatchUp ? store.resumeWithoutCatchUp(name) : store.resume(name));
          if (kinds.isQueued() && noCatchUp) {
            refused.add(name);
            continue;
          }
          changed |= kinds.isQueued() && database.write(it -> it.queue().resume(name));
          printPaused(name, false, changed);
          if (kinds.isScheduled()) {
            resumed.add(new ElectionName(ElectionKind.JOB_PREFIX + name));
          }
        } catch (CompletionException e) {
          if (!JobDatabase.isMissing(e)) {
            throw e;
          }
          missing.ifPresent(_ -> output.warn("job '" + name + "' does not exist"));
          missing = missing.or(() -> Optional.of(e));
        }
      }
      if (!resumed.isEmpty() && options.namesCoordinator()) {
        warnOfPaused(resumed, output);
      }
      if (!refused.isEmpty()) {
        throw CommandFailedException.badInput(
            "--no-catch-up does not drop queued rows, so these stay paused: %s. Resume them without it"
                .formatted(String.join(" ", refused)));
      }
      if (missing.isPresent()) {
        throw missing.get();
      }
    }

    private void warnOfPaused(List<ElectionName> elections, Output output) {
      Optional<List<ElectionName>> paused = findPaused(elections);
      for (ElectionName it : paused.orElse(elections)) {
        output.warn(
            paused.isPresent()
                ? "the job's election is still paused. Run 'incumbent resume " + it + "'"
                : "the coordinator cannot be read, so '" + it + "' may still be paused");
      }
    }
  }

  /** {@code jobs remove}. */
  @Command(
      name = "remove",
      description = {
        "Deletes a retired job and its history. A replica that has it adds it again.",
        "A queued job must have no rows.",
        "Monitoring lists its election until you also run: incumbent delete-election job/NAME"
      })
  public static final class RemoveJob extends JobsSubcommand implements Runnable {
    public RemoveJob(GlobalOptions options) {
      super(options);
    }

    @Override
    public void run() {
      boolean isScheduled = database.kindsOf(job).isScheduled();
      JsonObject object = new JsonObject();
      object.addProperty("job", job);
      boolean removed =
          database.write(store -> {
            if (isScheduled) {
              store.remove(job);
            } else {
              store.queue().remove(job);
            }
            return true;
          });
      object.addProperty("removed", removed);
      options.output().answer(() -> "job '" + job + "' is removed", () -> object);
    }
  }
}
