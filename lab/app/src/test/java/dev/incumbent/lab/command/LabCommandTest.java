package dev.incumbent.lab.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonParser;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("lab")
@Tag("ci")
class LabCommandTest {
  @TempDir Path directory;

  @Test
  void writesTheSameSelfContainedReportForTheSameSeed() throws IOException {
    Path first = directory.resolve("first.html");
    Path second = directory.resolve("second.html");

    CommandLineRun text = CommandLineRun.of("lab", "--seed", "42", "--out", first.toString());
    CommandLineRun json =
        CommandLineRun.of("lab", "--seed", "42", "--out", second.toString(), "--json");

    assertThat(text.exitCode()).as(text.err()).isEqualTo(ExitCode.DONE);
    assertThat(text.out()).contains("115 runs with seed 42", first.toString());
    assertThat(second).hasSameBinaryContentAs(first);
    assertThat(Files.readString(first))
        .contains("./incumbent lab --seed 42", "Does not apply.")
        .doesNotContain("src=", "url(", "http")
        .doesNotContainPattern("href=\"[^#]")
        .doesNotContainPattern("\\{[a-z]+}");
    JsonArray runs = JsonParser.parseString(json.out()).getAsJsonObject().getAsJsonArray("runs");
    assertThat(runs)
        .extracting(run -> run.getAsJsonObject().get("id").getAsString())
        .hasSize(115)
        .doesNotHaveDuplicates()
        .contains(
            "raft-pause", "raft-fenced-pause", "incumbent-pause", "redlock-late-claim", "quorum-3");
  }

  @Test
  void theDefaultReportShowsIncumbentsOwnLimits() {
    String json =
        CommandLineRun.of("lab", "--out", directory.resolve("lab.html").toString(), "--json").out();

    assertThat(json)
        .containsPattern("\"incumbent-on-suspicion-fenced-partition\",\"twoLeadersMillis\":[1-9]")
        .containsPattern("\"incumbent-pause\",[^}]*\"staleAccepted\":1");
  }

  @Test
  void rejectsAnUnwritableFile() {
    CommandLineRun missing =
        CommandLineRun.of("lab", "--out", directory.resolve("absent/lab.html").toString());
    CommandLineRun notAFile = CommandLineRun.of("lab", "--out", directory.toString());

    assertThat(missing.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(missing.err()).contains("its directory does not exist", "--out");
    assertThat(notAFile.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(notAFile.err()).contains("it is a directory");
  }
}
