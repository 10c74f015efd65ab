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
  void rejectsNumbersOutOfRange() {
    CommandLineRun run = CommandLineRun.of("simulate", "--seeds", "0");

    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err()).contains("--seeds '0' is out of range: allowed 1 to 1000000000");
  }
}
