package dev.incumbent.cli.command;

import com.google.gson.JsonObject;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.http.BrowserOptions;
import dev.incumbent.cli.http.BrowserSite;
import dev.incumbent.cli.jobs.JobDatabase;
import dev.incumbent.election.Coordinator;
import dev.incumbent.monitor.dashboard.Dashboard;
import dev.incumbent.monitor.read.JobSource;
import dev.incumbent.output.Output;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ui}: serves the dashboard until it is stopped. */
@Command(
    name = "ui",
    description = {
      "Serves a read-only dashboard of the elections, jobs and nodes.",
      "It reads an application's scheduled jobs from the database of --url, as 'jobs' does."
    },
    footer = "Exits with 125 if it runs out of memory. See docs/operations/dashboard.md.")
public final class UiCommand implements Callable<Integer> {
  private static final int DEFAULT_PORT = 7470;

  @Mixin private final BrowserOptions browser = new BrowserOptions();

  @Option(
      names = "--prefix",
      paramLabel = "P",
      description = "Show only elections whose names start with P.")
  private String prefix = "";

  @Option(
      names = "--interval",
      paramLabel = "D",
      description =
          "The pause between two reads of all elections and jobs while a page is open. Default: 2s, or 12s for S3 and DynamoDB.")
  private @Nullable Duration interval;

  @Mixin private final JobDatabase database;

  private final GlobalOptions options;

  public UiCommand(GlobalOptions options) {
    this.options = options;
    this.database = new JobDatabase(options);
  }

  @Override
  public Integer call() throws InterruptedException {
    Dashboard.Settings defaults = Dashboard.Settings.of(options.coordinatorUri());
    Dashboard.Settings settings =
        new Dashboard.Settings(
            defaults.coordinator(), prefix, interval == null ? defaults.interval() : interval);
    Optional<JobSource> jobs = database.source();
    Output output = options.output();
    try (Coordinator coordinator = options.connectToInspect();
        Dashboard dashboard = new Dashboard(coordinator, jobs, settings, output);
        BrowserSite site =
            browser.serve(DEFAULT_PORT, dashboard.pages(), options.surroundings().environment())) {
      if (!site.isLoopback()) {
        output.warn(
            "warning: the dashboard has no login. Anyone who can reach it can read all elections");
      }
      JsonObject object = new JsonObject();
      object.addProperty("dashboard", site.url());
      output.answer(site::url, () -> object);
      output.note("serving the dashboard; press Ctrl-C to stop");
      dashboard.probe();
      new CountDownLatch(1).await();
      return 0;
    }
  }
}
