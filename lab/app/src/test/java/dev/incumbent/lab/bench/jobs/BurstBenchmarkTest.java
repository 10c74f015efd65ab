package dev.incumbent.lab.bench.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.jobs.BurstReport.BurstResult;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BurstBenchmarkTest {
  @ParameterizedTest
  @ValueSource(strings = {"--against=none", "--mariadb"})
  @Tag("bench")
  @Timeout(600)
  void measuresABurstBehindAddedLatency(String option) {
    String words = "bench jobs-burst --count 5 --latency 100ms --json " + option;
    CommandLineRun run = CommandLineRun.of(words.split(" ", -1));

    assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
    JsonObject incumbent =
        JsonParser.parseString(run.out())
            .getAsJsonObject()
            .getAsJsonArray("results")
            .get(4)
            .getAsJsonObject();
    JsonObject lateness = incumbent.getAsJsonObject("lateness");
    assertThat(lateness.get("n").getAsInt()).isEqualTo(5);
    assertThat(lateness.get("min").getAsDouble()).as("after a round trip").isGreaterThan(100);
    for (String cost :
        List.of(
            "roundTripsPerRun",
            "statementsPerRun",
            "commitsPerRun",
            "walBytesPerRun",
            "serverCpuMillisPerRun")) {
      assertThat(incumbent.get(cost).getAsDouble()).as(cost).isGreaterThan(1);
    }
  }

  @Test
  void onlyIncumbentsMissedAndDoubledRunsAreViolations() {
    Burst burst = new Burst(3, Duration.ZERO, false);
    DatabaseLoad load = new DatabaseLoad(1, 1, 1);
    List<BurstResult> results =
        List.of(
            new BurstResult("incumbent", burst, 1, Figure.millis(1), 1, 0, 1, load),
            new BurstResult("db-scheduler", burst, 1, Figure.millis(), 0, 0, 1, load));
    BurstReport report = new BurstReport(SqlDialect.POSTGRESQL, results);

    assertThat(report.violations()).containsExactly(burst + ": 2 missed, 1 doubled");
    assertThat(report.verdict()).contains("FAILED").doesNotContain("db-scheduler");
    assertThat(BurstReport.table(burst, results)).contains(burst.toString(), "db-scheduler");
    assertThat(report.json().getAsJsonArray("results")).hasSize(2);
  }
}
