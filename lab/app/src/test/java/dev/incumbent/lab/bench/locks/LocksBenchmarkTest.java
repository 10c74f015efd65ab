package dev.incumbent.lab.bench.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.driver.AlternatingSlices.PairedRatio;
import dev.incumbent.lab.bench.locks.LocksBenchmark.LockCases;
import dev.incumbent.lab.bench.locks.LocksBenchmark.LockPlan;
import dev.incumbent.lab.bench.locks.LocksReport.LockResult;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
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
        CommandLineRun.of(
            "bench",
            "locks",
            "--runs=1",
            "--warm-up=20s",
            "--latency=20ms",
            "--against=none",
            "--json");

    assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
    List<JsonElement> results =
        JsonParser.parseString(run.out()).getAsJsonObject().getAsJsonArray("results").asList();
    assertThat(results).hasSize(18);
    JsonObject recovery =
        JsonParser.parseString(run.out())
            .getAsJsonObject()
            .getAsJsonArray("recovery")
            .get(0)
            .getAsJsonObject();
    assertThat(recovery.has("recoveryMillis")).as(run.out()).isTrue();
    assertThat(recovery.get("overloadedRate").getAsDouble()).isPositive();
    JsonElement oneThread = results.getFirst();
    assertThat(median(oneThread, "WAL")).as(run.out()).isBetween(1.0, 10.0);
    assertThat(median(oneThread, "allocated")).as(run.out()).isBetween(10.0, 600.0);
    assertThat(median(oneThread, "thread starts")).as(run.out()).isLessThan(0.5);
    assertThat(median(oneThread, "server CPU")).isPositive();
    assertThat(median(oneThread, "cold")).isPositive();
    assertThat(median(oneThread, "timeouts")).isZero();
    assertThat(median(results.get(10), "timeouts")).isPositive();
    assertThat(median(results.get(17), "timeouts")).isPositive();
    assertThat(rate(results.get(5)).get("median").getAsDouble())
        .as("the grant, the update and its commit each take at least 20 ms")
        .isLessThan(1000 / 60.0);
  }

  /** The counts are rounded, because a slice also contains a few polls and renewals. */
  @Test
  @Tag("bench")
  @Timeout(600)
  void oneCallTakesExactlyTheseRoundTripsAndCommits() {
    CommandLineRun run =
        CommandLineRun.of(
            "bench",
            "locks",
            "--one-thread",
            "--runs=7",
            "--warm-up=3s",
            "--against=none",
            "--json");

    assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
    assertThat(JsonParser.parseString(run.out()).getAsJsonObject().getAsJsonArray("results"))
        .map(it ->
            "%s: %d round trips, %d commits"
                .formatted(
                    it.getAsJsonObject().get("body").getAsString(),
                    Math.round(median(it, "round trips")),
                    Math.round(median(it, "commits"))))
        .containsExactly(
            "update: 5 round trips, 3 commits",
            "used-key: 6 round trips, 3 commits",
            "new-key: 6 round trips, 3 commits");
  }

  @Test
  @Tag("bench")
  @Timeout(600)
  void announcesItsDurationAndPrintsTheFirstTableBeforeItContinues() {
    List<String> lines = new ArrayList<>();
    Consumer<String> stopAtFirstTable =
        table -> {
          throw new CancellationException(table);
        };
    LockPlan plan = new LockPlan(1, Duration.ZERO, Duration.ZERO, LockCases.ALL);

    try (LocksBenchmark benchmark = new LocksBenchmark(List.of("none"), Path.of(""), lines::add)) {
      assertThatThrownBy(() -> benchmark.run(plan, stopAtFirstTable))
          .isInstanceOf(CancellationException.class)
          .hasMessageContainingAll("incumbent-postgresql", "new-key");
    }

    assertThat(lines)
        .containsExactly(
            "on an idle machine, this takes about 3 minutes",
            "warming up incumbent-postgresql",
            "measuring incumbent-postgresql");
  }

  private static JsonObject rate(JsonElement result) {
    return result.getAsJsonObject().getAsJsonObject("rate");
  }

  private static double median(JsonElement result, String name) {
    return rate(result).getAsJsonObject("beside").getAsJsonObject(name).get("median").getAsDouble();
  }

  @Test
  void reportsIncumbentsRateRelativeToThePeersAndEachLostUpdate() {
    List<LockResult> results =
        List.of(
            result("incumbent-cluster", Optional.empty()),
            result("curator", Optional.of(new PairedRatio(0.75, 0.7, 0.8))));
    var recoveries = List.of(new LockRecovery("slow", OptionalLong.empty(), 240, 200, 50));
    LocksReport report = new LocksReport(results, recoveries, List.of("curator: lost one"));

    assertThat(LocksReport.rateTable(results)).contains(" 0.75 (0.70 to 0.80) ");
    assertThat(LocksReport.recoveryTable(recoveries)).contains(" none ", " 25%");
    assertThat(report.verdict()).isEqualTo("FAILED: curator: lost one");
    JsonObject peer = report.json().getAsJsonArray("results").get(1).getAsJsonObject();
    assertThat(peer.get("ratio").getAsDouble()).isEqualTo(0.75);
    assertThat(peer.getAsJsonObject("interval").get("low").getAsDouble()).isEqualTo(0.7);
  }

  private static LockResult result(String system, Optional<PairedRatio> ratio) {
    Figure rate = Figure.count("per second", 300);
    List.of(LockCost.values()).forEach(cost -> cost.of(rate).add(1));
    return new LockResult(
        system, LockCase.request(LockCase.LockWork.NEW_KEY), rate, ratio, Optional.empty());
  }
}
