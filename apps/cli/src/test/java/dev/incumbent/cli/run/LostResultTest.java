package dev.incumbent.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.DefaultSignals;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands whose stdout is a closed pipe or a full disk. */
@Tag("cli")
@Timeout(120)
final class LostResultTest {
  private static final Redirect FULL = Redirect.to(new File("/dev/full"));

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"observe e, 0", "check e --token 1, 1"})
  void closedPipeKeepsTheExitCode(String line, int code) throws Exception {
    try (RunProcess run = start(Redirect.PIPE, line)) {
      run.process().getInputStream().close();
      assertThat(run.exitCode()).as(run.text()).isEqualTo(code);
      assertThat(run.text()).doesNotContain("stdout");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "observe e, Nothing was changed",
    "run --help, Nothing was changed",
    "fence create --cluster c --election e --scope e --url jdbc:sqlite:fence.db --timeout 1m, took effect"
  })
  void fullDiskFailsAndReportsTheEffect(String line, String effect) throws Exception {
    try (RunProcess run = start(FULL, line)) {
      assertThat(run.exitCode()).as(run.text()).isEqualTo(125);
      assertThat(run.text()).contains("could not be written to stdout", effect);
    }
  }

  @Test
  void serverKeepsWorking() throws Exception {
    List<Integer> ports = Ports.free(2);
    String address = "127.0.0.1:" + ports.get(0);
    String line = "server --bootstrap --data d --listen %s --raft-port %s";
    try (RunProcess server = start(FULL, line.formatted(address, ports.get(1)))) {
      assertThat(CommandLineRun.at("incumbent://" + address, "status", "--wait").exitCode())
          .isZero();
      server.signal("TERM");
      assertThat(server.exitCode()).as(server.text()).isZero();
    }
  }

  private RunProcess start(Redirect out, String arguments) throws IOException {
    CommandLineRun.setUpStore("jdbc:sqlite:" + directory.resolve("elections.db"));
    List<String> line = new ArrayList<>(RunProcess.commandLine());
    line.addAll(List.of(arguments.split(" ")));
    Path log = directory.resolve("log");
    ProcessBuilder builder =
        new ProcessBuilder(DefaultSignals.around(line)).directory(directory.toFile());
    builder.environment().put("INCUMBENT_COORDINATOR", "jdbc:sqlite:elections.db");
    return new RunProcess(builder.redirectOutput(out).redirectError(log.toFile()).start(), log);
  }
}
