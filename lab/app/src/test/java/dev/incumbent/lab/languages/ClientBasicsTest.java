package dev.incumbent.lab.languages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.cli.agent.AgentProcess;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.election.Candidacy;
import dev.incumbent.hosts.Ports;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.ServerProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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

  /** Users have copied the one-file clients of the last release. It needs the git history. */
  @ParameterizedTest
  @EnumSource
  void aCopyOfTheReleasedClientKeepsWorking(ClientPrograms program) throws Exception {
    Path released = Files.createDirectory(directory.resolve("released"));
    String archive = released.resolve("clients.tar").toString();
    ClientPrograms.run(
        directory,
        "git",
        "-C",
        ClientPrograms.CLIENTS.toString(),
        "archive",
        "--output=" + archive,
        "10b03c98");
    ClientPrograms.run(released, "tar", "-xf", archive);

    check(program.install(directory, released));
  }

  @ParameterizedTest
  @EnumSource
  void aPreferredClientTakesTheElectionOver(ClientPrograms program) throws Exception {
    List<String> command = new ArrayList<>(program.install(directory));
    if (program == ClientPrograms.GO) {
      Files.copy(ClientPrograms.APPS.resolve("preferred.go"), directory.resolve("preferred.go"));
      String go = ServerProgram.GO.path().toString();
      ClientPrograms.run(directory, go, "build", "-o", "app", "preferred.go", "incumbent.go");
    }
    String uri = "jdbc:sqlite:" + directory.resolve("elections.db");
    try (ChildProcesses children = new ChildProcesses(directory);
        Incumbent secondary =
            Incumbent.connect(uri, ClientConfig.of("secondary").withTtl(Duration.ofMinutes(1)))) {
      Candidacy leader = secondary.lead("back", leadership -> leadership.stopSignal().await());
      Await.until(() -> leader.findLeadership().isPresent());
      AgentProcess agent =
          AgentProcess.start(children, Ports.free(), "--coordinator=" + uri, "--ttl=60s");
      command.addAll(List.of(agent.url(), "back", "preferred"));

      assertThat(ClientPrograms.run(directory, command.toArray(String[]::new))).contains("leads");
      assertThat(agent.log())
          .content()
          .contains("for 500ms (preferAfterMillis)", "for 1s (preferIntervalMillis)");
    }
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
