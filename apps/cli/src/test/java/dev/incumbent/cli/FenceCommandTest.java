package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.ElectionName;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.ManagedFence;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.spi.FenceSettings;
import dev.incumbent.spi.Fences;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code fence create}, {@code show} and {@code move} behave alike on every store. */
class FenceCommandTest {
  @TempDir Path directory;

  private static CommandLineRun run(String url, String command) {
    List<String> arguments = new ArrayList<>(List.of(("fence " + command).split(" ")));
    arguments.addAll(List.of("--url", url, "--timeout", "60s"));
    if (url.startsWith("jdbc:")) {
      arguments.addAll(List.of("--scope", "orders"));
    }
    return CommandLineRun.of(arguments.toArray(String[]::new));
  }

  @ParameterizedTest
  @ValueSource(strings = {"jdbc:sqlite:", "jdbc:h2:", "file://"})
  void createsShowsAndMovesAFence(String prefix) throws Exception {
    String url = prefix + directory.resolve("a b@c");
    CommandLineRun missing = run(url, "show");
    assertThat(missing.exitCode()).as(missing.err()).isEqualTo(ExitCode.NO);
    String create = "create --election orders --json --cluster ";
    assertThat(run(url, create + "one").out()).contains("\"cluster\":\"one\"", "\"created\":true");
    assertThat(run(url, create + "one").out()).contains("\"created\":false");
    assertThat(run(url, create + "two").exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run(url, "show").out()).contains("of one/orders is unclaimed");

    FenceSettings settings = FenceSettings.of(Map.of());
    GrantId grant = new GrantId(1, 2);
    try (ManagedFence fence =
        Fences.open(url, url.startsWith("jdbc:") ? settings.with("scope", "orders") : settings)) {
      TokenSpace space = new TokenSpace("one", new ElectionName("orders"));
      fence.claim(new Claim(space, new FencingToken(5), grant, () -> Duration.ofMinutes(1)));
    }
    assertThat(run(url, "show --json").out())
        .contains("\"token\":5", "\"grant\":\"" + grant, "\"claimedAt\":");
    assertThat(run(url, "move --to-election orders --to-cluster two").out())
        .contains("accepts the tokens of two/orders above 6");
    assertThat(run(url, "show --json").out()).endsWith("\"election\":\"orders\",\"token\":6}\n");
  }

  @Test
  void createsAFenceForTheCoordinatorsCluster() {
    String coordinator = "jdbc:sqlite:" + directory.resolve("elections.db");
    CommandLineRun run =
        run("file:" + directory, "create --election orders --coordinator " + coordinator);
    assertThat(run.out()).as(run.err()).containsPattern("was created for \\S+/orders");
  }

  @ParameterizedTest
  @CsvSource({
    "--url ftp://app:hunter2@127.0.0.1/x, 'file:, jdbc:'",
    "--url file://app:hunter2@127.0.0.1/x, expected file:///DIRECTORY",
    "--url file:reports, expected file:///DIRECTORY",
    "--url file:///reports --schema s, has no option 'schema'",
    "--url jdbc:h2:mem:x;PASSWORD=hunter2, option 'scope'"
  })
  void rejectsBadInputWithoutPrintingSecrets(String arguments, String message) {
    CommandLineRun run = CommandLineRun.of(("fence show " + arguments).split(" "));
    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err()).contains(message).doesNotContain("hunter2");
  }
}
