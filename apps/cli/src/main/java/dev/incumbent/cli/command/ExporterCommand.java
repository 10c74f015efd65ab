package dev.incumbent.cli.command;

import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.http.HttpPages;
import dev.incumbent.cli.http.ListenOptions;
import dev.incumbent.cli.jobs.JobDatabase;
import dev.incumbent.election.Coordinator;
import dev.incumbent.monitor.exporter.ElectionMetrics;
import dev.incumbent.monitor.read.ElectionMonitor;
import dev.incumbent.monitor.read.JobMonitor;
import dev.incumbent.monitor.read.OutageLog;
import dev.incumbent.output.Output;
import dev.incumbent.threads.internal.Daemon;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code exporter}: serves Prometheus metrics of all elections until it is stopped. */
@Command(
    name = "exporter",
    description = {
      "Serves Prometheus metrics for each election and scheduled job.",
      "It reads an application's scheduled jobs from the database of --url, as 'jobs' does."
    },
    footer =
        "Exits with 125 if it runs out of memory.%n%n"
            + "Metrics: docs/reference/metrics.md%nAlert rules: docs/operations/monitoring.md")
public final class ExporterCommand implements Callable<Integer> {
  @Mixin private final ListenOptions http = new ListenOptions();

  @Option(
      names = "--prefix",
      paramLabel = "P",
      description = "Export only elections whose names start with P.")
  private String prefix = "";

  @Option(
      names = "--interval",
      paramLabel = "D",
      description = "The pause between two reads of all elections. Default: 5s.")
  private Duration interval = Duration.ofSeconds(5);

  @Mixin private final JobDatabase database;

  private final GlobalOptions options;

  public ExporterCommand(GlobalOptions options) {
    this.options = options;
    this.database = new JobDatabase(options);
  }

  @Override
  public Integer call() throws InterruptedException {
    ElectionMonitor.requireInterval(interval);
    Output output = options.output();
    Optional<JobMonitor> jobs =
        database
            .source()
            .map(it -> new JobMonitor(it, new OutageLog(output, "the jobs", "the job database")));
    // Separately, so that a job database that hangs does not hide the elections.
    ScheduledExecutorService timer = Daemon.timer(task -> Daemon.thread("incumbent-jobs", task));
    try (Coordinator coordinator = options.connectToInspect()) {
      ElectionMonitor monitor =
          new ElectionMonitor(coordinator, prefix, interval.plus(ElectionMonitor.SLOW_READ));
      HttpPages pages = http.serve(ElectionMetrics.pages(monitor, jobs, prefix));
      if (jobs.isPresent()) {
        var _ =
            timer.scheduleWithFixedDelay(
                jobs.get()::refresh, 0, interval.toNanos(), TimeUnit.NANOSECONDS);
      }
      try (pages) {
        output.note("serving " + http.url() + "/metrics");
        OutageLog log = new OutageLog(output, "the elections", "the coordinator");
        while (true) {
          monitor.refresh();
          log.accept(monitor.overview().problem());
          TimeUnit.NANOSECONDS.sleep(interval.toNanos());
        }
      }
    } finally {
      timer.shutdownNow();
    }
  }
}
