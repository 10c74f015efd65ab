package dev.incumbent.lab.languages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.agent.AgentProcess;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.Ports;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("languages")
class ClientBasicsTest {
  @TempDir Path directory;

  /**
   * The program sets its wall clock back by an hour, forward by an hour, and right again. Its calls
   * pass through a {@link LossyProxy}.
   */
  @ParameterizedTest
  @EnumSource
  void reportsErrorsFindsTheLeaderChecksTheWallClockAndReleases(ClientPrograms program)
      throws Exception {
    check(program.install(directory));
  }

  /** The files in {@code released} are those of 65062365, which users have copied. */
  @ParameterizedTest
  @EnumSource
  void aCopyOfTheReleasedClientKeepsWorking(ClientPrograms program) throws Exception {
    check(program.install(directory, ClientPrograms.APPS.resolve("released")));
  }

  private void check(List<String> program) throws Exception {
    List<String> command = new ArrayList<>(program);
    try (ChildProcesses children = new ChildProcesses(directory);
        LossyProxy proxy = new LossyProxy()) {
      String coordinator = "--coordinator=jdbc:sqlite:" + directory.resolve("elections.db");
      AgentProcess agent = AgentProcess.start(children, Ports.free(), coordinator, "--ttl=60s");
      command.addAll(List.of(proxy.start(agent.url()), "b c+d", "basics"));

      String output = ClientPrograms.run(directory, command.toArray(String[]::new));

      assertThat(proxy.candidacies).as("one, although a reply was lost").hasSize(1);
      assertThat(proxy.heartbeatWaitsMillis)
          .isNotEmpty()
          .allMatch(it -> it <= LossyProxy.VALID_MILLIS / 3);
      assertThat(output).contains("incumbent: " + LossyProxy.PROBLEM);
      assertThat(output.lines().filter(it -> !it.contains("incumbent: ")))
          .containsExactly(
              "rejected 400",
              "leader here",
              "stop false",
              "stop false",
              "stop true",
              "stop true",
              "vacant true");
    }
  }
}
