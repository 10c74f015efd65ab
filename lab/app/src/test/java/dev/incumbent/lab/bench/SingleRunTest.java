package dev.incumbent.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.testing.MysqlServer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One run of each benchmark of the command line ends with a clean verdict. */
@Tag("bench")
@Isolated("a concurrent benchmark would starve its leader of CPU")
class SingleRunTest {
  @ParameterizedTest
  @ValueSource(strings = {"handover", "crash-embedded", "crash-after-lease", "restart"})
  void hasACleanVerdict(String benchmark) {
    JsonObject object = bench(benchmark);

    assertThat(incumbent(object).get("median").getAsDouble()).isPositive();
  }

  @Test
  void pairsTheRatesOfVariantsAndReportsWhatEachConsumes() {
    CommandLineRun run =
        CommandLineRun.of(
            "bench",
            "writes",
            "--runs=3",
            "--warm-up=2s",
            "--json",
            "--against=big=tls -Xms512m -XX:+AlwaysPreTouch");

    assertThat(run.exitCode()).as(run.err() + run.out()).isEqualTo(ExitCode.DONE);
    JsonObject object = JsonParser.parseString(run.out()).getAsJsonObject();
    for (String name : List.of("cold", "CPU of servers", "CPU of client", "JIT compilers")) {
      assertThat(beside(object, name).get("median").getAsDouble()).as(name).isPositive();
    }
    JsonObject pair = object.getAsJsonArray("pairedRatios").get(0).getAsJsonObject();
    assertThat(pair.get("against").getAsString()).isEqualTo("big");
    assertThat(pair.get("value").getAsDouble())
        .isBetween(pair.get("low").getAsDouble(), pair.get("high").getAsDouble());
    JsonObject big = object.getAsJsonArray("peers").get(0).getAsJsonObject();
    assertThat(big.get("ratio").getAsDouble()).isPositive();
    JsonObject memory = big.getAsJsonObject("beside").getAsJsonObject("server memory");
    assertThat(memory.get("min").getAsDouble()).isGreaterThan(512);
    assertThat(beside(object, "server memory").get("max").getAsDouble()).isLessThan(512);
  }

  @ParameterizedTest
  @ValueSource(strings = {"coordinator-crash", "coordinator-pause", "coordinator-slow-disk"})
  void measuresAFaultOfTheCoordinatorsLeaderWhichCostsNoLeadership(String benchmark) {
    JsonObject object = bench(benchmark);

    assertThat(incumbent(object).get("median").getAsDouble()).isPositive();
    assertThat(beside(object, "leaderships lost").get("median").getAsDouble()).isZero();
  }

  @Test
  void measuresAPauseAfterWhichNoStaleWriteIsAccepted() {
    JsonObject object = bench("pause");

    assertThat(incumbent(object).get("median").getAsDouble()).isPositive();
    assertThat(beside(object, "its writes accepted").get("median").getAsDouble()).isZero();
    assertThat(beside(object, "old one believes after SIGCONT").get("n").getAsInt()).isEqualTo(1);
  }

  @Test
  void measuresShardsAndTheirCostOnPostgres() {
    JsonObject object = bench("shards --count 10 --ttl 10s --postgresql --fast-failover");

    for (String name :
        List.of(
            "idle commits", "idle statements", "idle WAL", "heap per member", "one is killed")) {
      assertThat(beside(object, name).get("median").getAsDouble()).as(name).isPositive();
    }
    assertThat(beside(object, "lost in all").get("n").getAsInt()).isEqualTo(1);
  }

  @Test
  void aRoutedServiceLosesNothingInADeploymentARestartOrACrash() {
    JsonObject object = bench("shards-routed");

    assertThat(incumbent(object).get("median").getAsDouble()).isBetween(64.0, 70.0);
    assertThat(beside(object, "deployment: acknowledged").get("median").getAsDouble())
        .isGreaterThan(1_000);
  }

  @Test
  void measuresACrashAndShardsOnMariadb() throws Exception {
    MysqlServer server = MysqlServer.mariadb();
    try {
      String coordinator = " --coordinator " + server.url();
      assertThat(incumbent(bench("crash" + coordinator)).get("median").getAsDouble()).isPositive();
      JsonObject object = bench("shards --count 10 --ttl 10s --fast-failover" + coordinator);
      for (String name : List.of("idle statements", "idle WAL", "all members", "one is killed")) {
        assertThat(beside(object, name).get("median").getAsDouble()).as(name).isPositive();
      }
    } finally {
      server.stop();
    }
  }

  @Test
  void measuresTheAgent() {
    assertThat(incumbent(bench("agent-handover")).get("median").getAsDouble()).isPositive();
    assertThat(beside(bench("agent-memory"), "threads").get("median").getAsDouble())
        .isLessThan(500);
  }

  private static JsonObject bench(String benchmark) {
    CommandLineRun run =
        CommandLineRun.of(("bench " + benchmark + " --runs 1 --json").split(" ", -1));

    assertThat(run.exitCode()).as(run.err() + run.out()).isEqualTo(ExitCode.DONE);
    JsonObject object = JsonParser.parseString(run.out()).getAsJsonObject();
    assertThat(object.get("verdict").getAsString()).isEqualTo("clean");
    assertThat(incumbent(object).get("n").getAsInt()).isEqualTo(1);
    return object;
  }

  private static JsonObject incumbent(JsonObject object) {
    return object.getAsJsonObject("ours");
  }

  private static JsonObject beside(JsonObject object, String name) {
    return incumbent(object).getAsJsonObject("beside").getAsJsonObject(name);
  }
}
