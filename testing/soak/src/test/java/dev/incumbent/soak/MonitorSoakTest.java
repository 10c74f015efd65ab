package dev.incumbent.soak;

import dev.incumbent.Incumbent;
import dev.incumbent.election.Coordinator;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.hosts.Ports;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.testing.Await;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The exporter and the dashboard, while elections and jobs come and go. */
@Tag("soak")
@Tag("long")
@Timeout(value = Soak.TIMEOUT_DAYS, unit = TimeUnit.DAYS)
final class MonitorSoakTest {
  private static final List<String> PAGES =
      List.of("/", "/data/attention", "/data/elections", "/data/jobs", "/data/nodes");

  private static final String SEEN = "a client remembers 1,000 queried elections (S-1, S-2)";
  private static final String FENCE = "a removed job keeps its fence row";

  /** What remains of a cycle's election and job. A remembered election takes 11 objects. */
  private static final List<Bound> REMOVED =
      List.of(
          Bound.atMost(1_100, ".*: instances of .*\\.(ElectionName|TreeMap\\$Entry)", SEEN),
          Bound.atMost(1_100, ".*: instances of .*\\.(QueriedRecord.*|RecordState\\$Mark)", SEEN),
          Bound.perCycle(5, ".*: instances of (java.lang.String|\\[B|java.util.Optional)", SEEN),
          Bound.perCycle(26, ".*: live objects", SEEN),
          Bound.perCycle(1_000, ".*: live bytes", SEEN),
          Bound.perCycle(1, "database: rows of incumbent_fence", FENCE),
          Bound.perCycle(200, "database: stored bytes of incumbent_fence", FENCE));

  private final int exporterPort = Ports.free();
  private final int dashboardPort = Ports.free();
  private Subject exporter;
  private Subject dashboard;

  @Test
  void doesNotGrow() throws Exception {
    try (Database database = new Database();
        Soak soak = new Soak("monitor");
        Coordinator client = database.connect();
        Incumbent incumbent = Incumbent.connect(database.source(), Soak.CLIENT);
        Jobs jobs = Jobs.builder(incumbent, FencedDataSource.of(database.source())).build()) {
      soak.measure(database::read);
      incumbent.lead("service", it -> it.stopSignal().await());
      jobs.schedule(JobDefinition.onRequest("report"), _ -> {});
      String options = " --interval 500ms --coordinator " + database.url() + " --http 127.0.0.1:";
      exporter = soak.incumbent("exporter", "exporter" + options + exporterPort);
      dashboard = soak.incumbent("dashboard", "ui" + options + dashboardPort);
      awaitShown("service");

      soak.idle();

      Soak.Cycle election =
          number -> {
            String name = "order-" + number;
            Actions.leadAndDelete(client, name, _ -> awaitShown(name));
          };
      soak.allow(Database.deletedElections(2));
      soak.allow(REMOVED);
      soak.repeat(
          "new elections and jobs",
          8,
          number -> {
            String job = "export-" + number;
            CountDownLatch hasRun = new CountDownLatch(1);
            jobs.schedule(JobDefinition.onRequest(job), _ -> hasRun.countDown());
            Await.until(job + " accepts a request", () -> jobs.runNow(job));
            Await.until(hasRun);
            election.run(number);
            Actions.awaitPage(exporter, exporterPort, "/metrics", job);
            Actions.awaitPage(dashboard, dashboardPort, "/data/jobs", job);
            jobs.unschedule(job);
            jobs.remove(job);
          });
      soak.repeat(
          "lost connections",
          8,
          number -> {
            database.disconnect();
            election.run(number);
          },
          Bound.perCycle(1_000, ".*: log bytes", "logs each failure and recovery"));

      soak.assertNoGrowth();
    }
  }

  private void awaitShown(String election) {
    Actions.awaitPage(exporter, exporterPort, "/metrics", '"' + election + '"');
    Actions.awaitPage(dashboard, dashboardPort, "/data/elections", '"' + election + '"');
    Actions.awaitPage(dashboard, dashboardPort, "/data/election?name=" + election, election);
    PAGES.forEach(page -> Actions.awaitPage(dashboard, dashboardPort, page, ""));
  }
}
