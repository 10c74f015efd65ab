package dev.incumbent.soak;

import dev.incumbent.election.Coordinator;
import dev.incumbent.hosts.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code run} as a leader, as a standby, and with {@code --cron}. */
@Tag("soak")
@Tag("long")
@Timeout(value = Soak.TIMEOUT_DAYS, unit = TimeUnit.DAYS)
final class RunSoakTest {
  @Test
  void doesNotGrow() throws Exception {
    try (Database database = new Database();
        Soak soak = new Soak("run");
        Coordinator client = database.connect()) {
      soak.measure(database::read);
      String run = "run --ttl " + Soak.TTL_OPTION + " --coordinator " + database.url();
      String service = run + " service --health true --health-timeout 5s --http 127.0.0.1:";
      List<Integer> ports = Ports.free(2);
      soak.incumbent("leader", service + ports.get(0) + " -- sleep infinity");
      Actions.awaitCandidates(client, "service", 1);
      soak.incumbent("standby", service + ports.get(1) + " -- sleep infinity");
      soak.incumbent("cron-yearly", run + " yearly --cron", "0 0 29 2 *", "--", "true");
      Actions.awaitCandidates(client, "service", 2);

      soak.idle();

      Path runs = Files.createFile(soak.file("runs"));
      Subject cron =
          soak.incumbent(
              "cron",
              run + " often --cron",
              "* * * * * *",
              "--",
              "sh",
              "-c",
              "echo >>\"$0\"",
              runs.toString());
      soak.repeat(
          "hand-overs and runs",
          10,
          _ -> {
            long before = Files.size(runs);
            Actions.handOver(client, "service", 2);
            for (int port : ports) {
              Actions.get(port, "/metrics");
              Actions.get(port, "/leader");
            }
            cron.await("runs its command", () -> Files.size(runs) > before);
          },
          Bound.perCycle(1_000, "(leader|standby): log bytes", "logs each leadership"),
          Bound.perSecond(1_000, "cron: log bytes", "logs each run"));

      soak.assertNoGrowth();
    }
  }
}
