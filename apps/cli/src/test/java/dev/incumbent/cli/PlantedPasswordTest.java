package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.hosts.Ports;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No command prints a password, whether the URI works, is unreachable or is malformed. */
@Tag("cli")
@Timeout(300)
final class PlantedPasswordTest {
  private static final String WRITER = " --election e --token 1 --grant " + "0".repeat(31) + "1";

  /** What a command needs to get as far as the coordinator. One without an entry needs nothing. */
  private static final List<String> LINES =
      List.of(
          "dev --nodes 2",
          "ui --interval 0",
          "agent --max-candidacies 0",
          "show e",
          "wait e",
          "handover e --to x",
          "revoke e --token 1",
          "pause e",
          "resume e",
          "confirm-dead e --token 1",
          "fence retire e f",
          "fence create --url URI --scope s --election e --cluster c",
          "fence show --url URI --scope s",
          "fence move --url URI --scope s --to-election e --to-cluster c",
          "fence protect t --url URI --election e",
          "fence unprotect t --url URI",
          "doctor --fence URI",
          "doctor",
          "jobs list",
          "jobs run j --url URI",
          "predecessor forget e --token 1",
          "raise-floor e --above 1",
          "delete-election e",
          "put k v" + WRITER,
          "get k",
          "delete k" + WRITER,
          "backup -",
          "completion bash",
          "gameday e");

  private final String nobody = "127.0.0.1:" + Ports.free(1).getFirst();

  @TempDir Path directory;

  private static Stream<String> everyCommand() {
    return Stream.concat(
        LINES.stream(),
        Main.commandLine(Surroundings.ofProcess()).getSubcommands().keySet().stream()
            .filter(name -> LINES.stream().noneMatch(line -> line.startsWith(name + " "))));
  }

  private static CommandLineRun run(String uri, String line) {
    List<String> arguments = new ArrayList<>(List.of((line + " --timeout 300ms").split(" ", -1)));
    arguments.replaceAll(word -> word.equals("URI") ? uri : word);
    return CommandLineRun.with(
        Map.of(GlobalOptions.COORDINATOR_VARIABLE, uri), "", arguments.toArray(String[]::new));
  }

  private static void assertHidden(CommandLineRun run) {
    assertThat(run.out() + run.err()).doesNotContainIgnoringCase("Sesame", "Xyzzy");
  }

  @Test
  void everyCommandHidesThePasswordOfAWorkingUri() {
    String uri =
        "jdbc:h2:" + directory.resolve("db") + ";USER=app;PASSWORD=Sesame;DB_CLOSE_DELAY=5";
    CommandLineRun.setUpStore(uri);
    everyCommand().forEach(line -> assertHidden(run(uri, line)));
    CommandLineRun observed = CommandLineRun.at(uri, "observe", "--timeout", "2s");
    assertThat(observed.err()).contains("connected to jdbc:h2:");
    assertHidden(observed);
  }

  @Test
  void everyCommandHidesThePasswordOfAnUnreachableOrMalformedUri() {
    everyCommand()
        .forEach(line -> {
          assertHidden(run("postgres://app:Sesame@" + nobody + "/db", line + " --json"));
          assertHidden(run("postgres://app:Xyzzy/Sesame@" + nobody + "/db", line));
        });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "incumbent://app:Sesame@%s",
        "incumbent://%s?password=Sesame",
        "etcd://localhost:Sesame",
        "etcd://app:Xyzzy#Sesame@%s",
        "etcd://%s?password=Xyzzy&Sesame",
        "zookeeper://app:Xyzzy Sesame@%s/p",
        "zookeeper://localhost:Sesame/p",
        "consul://Sesame@%s",
        "consul://%s/p&token=Sesame",
        "kubernetes://app:Sesame@ns",
        "kubernetes://ns?token=Sesame",
        "jdbc:postgresql://%s/db&password=Sesame",
        "jdbc:postgresql://%s/db;password=Sesame",
        "jdbc:postgres:app:Sesame@%s/a b",
        "jdbc:mariadb://%s?password=Sesame",
        "jdbc:sqlite:/no/where?password=Sesame",
        "jdbc:oracle:thin:app/Sesame@%s",
        "https://app:Sesame@%s",
        "host=localhost password=Sesame"
      })
  void rejectsAMalformedUriWithoutItsPassword(String form) {
    CommandLineRun run = run(form.formatted(nobody), "list --json");
    assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.BAD_INPUT);
    assertHidden(run);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "list etcd://app:Sesame@h",
        "list --coordinater=consul://h?token=Sesame",
        "list --password Sesame",
        "list --timeout postgres://app:Sesame@h",
        "run e mysql -pSesame",
        "server --config postgres://app:Sesame@h"
      })
  void hidesAPasswordInTheWrongPlace(String line) {
    CommandLineRun run = CommandLineRun.of(line.split(" ", -1));
    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertHidden(run);
  }

  /** Drivers log to the process's own stderr, and {@code run} needs a process of its own. */
  @Test
  void aProcessLogsNoPassword() throws Exception {
    String uri = "jdbc:postgresql://" + nobody + "/db?password=Sesame";
    try (CommandProcesses processes = new CommandProcesses(directory, uri)) {
      CommandLineRun waited = processes.run("run", "e", "--wait", "1s", "--", "true");
      assertThat(waited.err()).contains(nobody);
      assertHidden(waited);
      String url = "jdbc:postgresql://" + nobody + "/a/b?user=app&password=Xyzzy&Sesame";
      CommandLineRun moved =
          processes.run("fence", "move", "--url", url, "--scope=s", "--to-election=e");
      assertThat(moved.err()).contains("org.postgresql");
      assertHidden(moved);
    }
  }
}
