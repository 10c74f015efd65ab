package dev.incumbent.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.lab.faults.machine.Postgres;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** What ours alone is measured at, each once, on real processes, and judged. */
@Tag("bench")
@Isolated("beside another benchmark its leader starves, and is replaced")
class OwnBenchTest {
  @Test
  @Tag("long")
  void measuresOneHandoverOfOursAndJudgesIt() {
    CommandLineRun run = CommandLineRun.of("bench", "handover", "--runs", "1", "--json");

    assertThat(run.exitCode()).as(run.err() + run.out()).isEqualTo(ExitCode.DONE);
    assertThat(run.err()).contains("round 1 of 1: incumbent, 1 runs");
    JsonObject object = JsonParser.parseString(run.out()).getAsJsonObject();
    assertThat(object.get("verdict").getAsString()).isEqualTo("clean");
    JsonObject ours = object.getAsJsonObject("ours");
    assertThat(ours.get("n").getAsInt()).isEqualTo(1);
    assertThat(ours.get("median").getAsDouble()).isPositive();
    assertThat(object.getAsJsonArray("peers")).isEmpty();
  }

  @Test
  void tellsEveryMeasurementOfAStart() {
    CommandLineRun run = CommandLineRun.of("bench", "startup", "--runs", "1", "--json");

    assertThat(run.exitCode()).as(run.err() + run.out()).isEqualTo(ExitCode.DONE);
    JsonObject ours = JsonParser.parseString(run.out()).getAsJsonObject().getAsJsonObject("ours");
    assertThat(ours.get("median").getAsDouble()).isPositive();
    assertThat(ours.getAsJsonArray("values")).hasSize(1);
  }

  @Test
  void measuresAServersStartOnItsDataAndJudgesItsCandidates() {
    CommandLineRun run = CommandLineRun.of("bench", "restart", "--runs", "1", "--json");

    assertThat(run.exitCode()).as(run.err() + run.out()).isEqualTo(ExitCode.DONE);
    JsonObject object = JsonParser.parseString(run.out()).getAsJsonObject();
    assertThat(object.get("verdict").getAsString()).isEqualTo("clean");
    assertThat(object.getAsJsonObject("ours").get("median").getAsDouble()).isPositive();
  }

  @Test
  void measuresWhatAFenceCostsInARealDatabase() {
    requirePostgres();
    CommandLineRun run = CommandLineRun.of("bench", "fence-cost", "--runs", "1", "--json");

    assertThat(run.exitCode()).as(run.err() + run.out()).isEqualTo(ExitCode.DONE);
    JsonObject object = JsonParser.parseString(run.out()).getAsJsonObject();
    assertThat(object.get("unit").getAsString()).isEqualTo("percent");
    JsonObject ours = object.getAsJsonObject("ours");
    assertThat(ours.get("n").getAsInt()).isEqualTo(1);
    assertThat(ours.getAsJsonObject("settings").get("without").getAsString())
        .matches("\\d.* us .*without the fence.*");
  }

  /** Skips the test where there is none, but never in the build's CI. */
  private static void requirePostgres() {
    Postgres.missing().ifPresent(why -> System.err.println("SKIPPED: bench fence-cost: " + why));
    if (!"true".equals(System.getenv("CI"))) {
      assumeThat(Postgres.missing()).isEmpty();
    }
  }
}
