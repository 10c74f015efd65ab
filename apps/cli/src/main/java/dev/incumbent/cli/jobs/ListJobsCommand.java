package dev.incumbent.cli.jobs;

import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.jobs.JobDatabase.AllJobs;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import dev.incumbent.jobs.JobInfo;
import dev.incumbent.jobs.QueueInfo;
import dev.incumbent.monitor.format.JobTableOutput;
import dev.incumbent.monitor.format.QueueOutput;
import dev.incumbent.monitor.health.ElectionHealth;
import dev.incumbent.monitor.health.HealthReport;
import dev.incumbent.monitor.health.QueueHealth.QueueProblem;
import dev.incumbent.monitor.health.QueueHealth.QueueReads;
import dev.incumbent.monitor.health.TimedRead;
import dev.incumbent.monitor.read.ElectionMonitor;
import dev.incumbent.monitor.read.JobSource;
import dev.incumbent.output.Output;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * {@code jobs list}: the jobs of the job table and the queue, and those that their elections
 * record.
 */
@Command(
    name = "list",
    description = "Lists the jobs of applications and of 'incumbent run', with their status.")
public final class ListJobsCommand implements Runnable {
  @Mixin private final JobDatabase database;

  private final GlobalOptions options;

  public ListJobsCommand(GlobalOptions options) {
    this.options = options;
    this.database = new JobDatabase(options);
  }

  @Override
  public void run() {
    Output output = options.output();
    Optional<JobSource> source = database.source();
    AllJobs rows = new AllJobs(List.of(), List.of());
    Optional<CompletionException> noTable = Optional.empty();
    try {
      rows = source.isPresent() ? database.all() : rows;
    } catch (CompletionException e) {
      if (!source.orElseThrow().isDefault() || !JobDatabase.isMissing(e)) {
        throw e;
      }
      noTable = Optional.of(e);
    }
    Instant now = Instant.now();
    List<Elections.Listed> elections = elections(source.isEmpty());
    TimedRead<JobInfo> table = new TimedRead<>(rows.scheduled(), now, System.nanoTime());
    List<ElectionHealth> all = HealthReport.of(elections, now).withTable(Optional.of(table), "");
    List<ElectionHealth> jobs = all.stream().filter(it -> it.job().isPresent()).toList();
    if (jobs.isEmpty() && noTable.isPresent()) {
      throw noTable.get();
    }
    jobs.forEach(
        job -> output.answer(() -> JobTableOutput.line(job), () -> JobTableOutput.json(job, now)));
    QueueReads queues = QueueReads.NONE.next(rows.queued());
    if (queues.judge(all, "").stream()
        .anyMatch(it -> it.problems().contains(QueueProblem.OVERDUE))) {
      List<QueueInfo> again = database.queues();
      queues = again.isEmpty() ? queues : queues.next(again);
    }
    queues
        .judge(all, "")
        .forEach(it -> output.answer(() -> QueueOutput.line(it), () -> QueueOutput.json(it)));
    if (queues.missesQueue(all)
        || (source.isEmpty() && all.stream().anyMatch(ElectionHealth::hasUnknownRuns))) {
      output.warn("an application's jobs are not listed. Name its database with --url");
    } else if (jobs.isEmpty() && rows.queued().isEmpty()) {
      output.aside("there are no jobs");
    }
  }

  /** The job table can be listed without a coordinator, so a failure is then only a warning. */
  private List<Elections.Listed> elections(boolean isRequired) {
    if (!isRequired && !options.namesCoordinator()) {
      return List.of();
    }
    try (Coordinator coordinator = options.connectToInspect()) {
      return ElectionMonitor.readAll(coordinator, "", Freshness.LINEARIZABLE, options.output())
          .stream()
          .flatMap(it -> it.value().elections().stream())
          .toList();
    } catch (CompletionException | IllegalArgumentException e) {
      if (isRequired) {
        throw e;
      }
      String why = String.valueOf((e.getCause() == null ? e : e.getCause()).getMessage());
      options.output().warn("the jobs of 'incumbent run' are not listed: " + why);
      return List.of();
    }
  }
}
