package dev.incumbent.lab.bench.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.jobs.JobsReport.FaultResult;
import dev.incumbent.lab.harness.JobWorkload;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("lab")
@Tag("long")
@Timeout(600)
class JobsBenchmarkTest {
  @Test
  void eachInstantTakesEffectOnceUnderEveryFaultAndOnlyUnfencedWritesAreStale() {
    CommandLineRun run =
        CommandLineRun.of("bench", "jobs", "--duration", "1m", "--against", "none", "--json");

    assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
    JsonObject report = JsonParser.parseString(run.out()).getAsJsonObject();
    JsonObject incumbent = report.getAsJsonObject("schedulers").getAsJsonObject("incumbent");
    assertThat(incumbent.get("due").getAsInt()).isEqualTo(150);
    assertThat(incumbent.getAsJsonObject("resume").get("n").getAsInt()).isPositive();
    assertThat(incumbent.get("idleWritesPerSecond").getAsDouble()).isZero();
    assertThat(incumbent.get("idleStatementsPerSecond").getAsDouble()).isPositive();
    assertThat(report.get("staleWritesUnfenced").getAsInt()).as(run.out()).isPositive();
  }

  @Test
  void theQueriesFindPlantedFaults(@TempDir Path directory) throws InterruptedException {
    try (ChildProcesses children = new ChildProcesses(directory)) {
      BenchDatabase server = new BenchDatabase(children, directory.resolve("postgres"));
      server.create("planted", JobWorkload.TABLE + "; " + JobsReplica.STEP_TABLE);
      server.execute(
          "planted",
          """
          INSERT INTO effect (job, instant, started, finished) VALUES
            ('job-0', 20, to_timestamp(21), to_timestamp(50)),
            ('job-0', 20, to_timestamp(30), to_timestamp(32)),
            ('job-1', 41, to_timestamp(41), to_timestamp(43));
          INSERT INTO step (fenced, token) VALUES (true, 2), (false, 2), (true, 1)
          """);
      EffectQueries effects =
          new EffectQueries(
              server, "planted", Instant.ofEpochSecond(20), Instant.ofEpochSecond(40));
      FaultResult result =
          new FaultResult(
              effects.due(),
              effects.doubled(),
              effects.missed(),
              effects.stale(),
              Figure.millis(),
              0,
              effects.lateness(),
              0);
      JobsReport report =
          new JobsReport(
              Duration.ZERO,
              1,
              Map.of(ComparedScheduler.INCUMBENT, result),
              Map.of(),
              effects.staleSteps(true),
              effects.staleSteps(false));

      assertThat(report.violations())
          .containsExactly(
              "doubled effects: 1",
              "missed runs: 49",
              "stale commits: 1",
              "stale writes through the fence: 1");
      assertThat(effects.lateness().sorted()).containsExactly(1_000.0);
      assertThat(server.count("planted").writes()).isEqualTo(6);
    }
  }
}
