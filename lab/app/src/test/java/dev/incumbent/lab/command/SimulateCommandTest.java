package dev.incumbent.lab.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.ExitCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("lab")
@Tag("ci")
class SimulateCommandTest {
  @Test
  void runsSeedsAndReportsWhatTheyExercised() {
    CommandLineRun run = CommandLineRun.of("simulate", "--seeds", "20", "--from", "100");

    assertThat(run.exitCode()).isEqualTo(ExitCode.DONE);
    assertThat(run.out()).contains("20 seeds from 100", "node-crash", "verdict: clean");
    assertThat(run.err()).contains("20 seeds in");
  }

  @Test
  void reportsTheSameAsJson() {
    CommandLineRun run = CommandLineRun.of("simulate", "--seeds", "20", "--json", "--quiet");

    JsonObject object = JsonParser.parseString(run.out()).getAsJsonObject();
    assertThat(object.get("verdict").getAsString()).isEqualTo("clean");
    assertThat(object.get("seeds").getAsLong()).isEqualTo(20);
    assertThat(object.get("exercised").getAsJsonObject().get("cut").getAsLong()).isPositive();
    assertThat(run.err()).isEmpty();
  }

  @Test
  void runsBothSimulationsUnlessOneIsChosen() {
    long steady = events("--only=steady");
    long churn = events("--only=churn");

    assertThat(steady).isPositive().isNotEqualTo(churn);
    assertThat(events("--minutes=0")).isEqualTo(steady + churn);
  }

  private static long events(String option) {
    CommandLineRun run = CommandLineRun.of("simulate", "--seeds=2", "--json", option);
    return JsonParser.parseString(run.out()).getAsJsonObject().get("events").getAsLong();
  }

  @Test
  void printsTheTraceOfASeed() {
    CommandLineRun run = CommandLineRun.of("simulate", "--from=7", "--only=churn", "--trace");

    assertThat(run.exitCode()).isEqualTo(ExitCode.DONE);
    assertThat(run.out()).contains("p1 Started", "world heals", "churn seed 7 violates nothing");
  }

  @Test
  void rejectsAnUnknownSimulation() {
    CommandLineRun run = CommandLineRun.of("simulate", "--only", "idle");

    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err()).contains("--only 'idle' is not a simulation: allowed steady or churn");
  }

  @Test
  void rejectsNumbersOutOfRange() {
    CommandLineRun run = CommandLineRun.of("simulate", "--seeds", "0");

    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err()).contains("--seeds '0' is out of range: allowed 1 to 1000000000");
  }
}
