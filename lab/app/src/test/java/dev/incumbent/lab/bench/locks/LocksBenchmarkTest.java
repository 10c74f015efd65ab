package dev.incumbent.lab.bench.locks;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.locks.LocksBenchmark.LockCase;
import dev.incumbent.lab.bench.locks.LocksReport.LockResult;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("a concurrent benchmark would starve its leaders of CPU")
class LocksBenchmarkTest {
  @Test
  @Tag("bench")
  @Timeout(600)
  void measuresEachCaseAndCountsItsCosts() {
    CommandLineRun run =
        CommandLineRun.of("bench", "locks", "--runs=1", "--against=none", "--json");

    assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
    List<JsonElement> results =
        JsonParser.parseString(run.out()).getAsJsonObject().getAsJsonArray("results").asList();
    assertThat(results).hasSize(9);
    JsonObject costs =
        results.get(0).getAsJsonObject().getAsJsonObject("rate").getAsJsonObject("beside");
    assertThat(median(costs, LocksReport.ROUND_TRIPS)).as(run.out()).isBetween(6.5, 8.5);
    assertThat(median(costs, LocksReport.COMMITS)).as(run.out()).isBetween(4.5, 5.5);
    assertThat(median(costs, LocksReport.THREAD_STARTS)).as(run.out()).isLessThan(0.5);
  }

  private static double median(JsonObject costs, String name) {
    return costs.getAsJsonObject(name).get("median").getAsDouble();
  }

  @Test
  void reportsIncumbentsRateRelativeToThePeersAndEachLostUpdate() {
    LocksReport report =
        new LocksReport(
            List.of(result("incumbent-cluster", 300), result("curator", 400)),
            List.of("curator: lost one"));

    assertThat(report.text("a machine")).contains(" 0.75 ", "FAILED: curator: lost one");
    JsonObject peer = report.json().getAsJsonArray("results").get(1).getAsJsonObject();
    assertThat(peer.get("ratio").getAsDouble()).isEqualTo(0.75);
  }

  private static LockResult result(String system, double perSecond) {
    Figure rate = Figure.count("per second", perSecond);
    List.of(
            LocksReport.ROUND_TRIPS,
            LocksReport.COMMITS,
            LocksReport.THREAD_STARTS,
            LocksReport.CPU)
        .forEach(name -> rate.beside(name, "").add(1));
    return new LockResult(system, new LockCase(true, 1, 1), rate);
  }
}
