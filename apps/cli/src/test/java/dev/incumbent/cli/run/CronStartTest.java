package dev.incumbent.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.ExitCode;
import dev.incumbent.testing.PostgresServer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code run --cron} on a host that starts before its database. */
@Tag("cli")
@Timeout(240)
class CronStartTest {
  @Test
  void waitsForTheStoreOfAFenceUnlessItHasATimeoutOrAMistake(@TempDir Path directory)
      throws Exception {
    PostgresServer server = PostgresServer.begin();
    try (FencedRuns runs = new FencedRuns(directory)) {
      String url = server.url(server.port());
      runs.succeed("fence create --election job --scope job --url " + url);
      server.stop();
      String options = "--cron *~*~*~*~*~* --fence " + url;
      RunProcess patient = runs.start(options, "echo RAN");
      RunProcess mistaken = runs.start(options + "#scope=other", "true");
      patient.awaitSaid("waiting for the store of --fence");

      // This one starts later, and waits for longer than a command without --cron would.
      assertThat(runs.start(options + " --timeout 21s", "true").exitCode()).isEqualTo(3);
      server.start();

      patient.awaitSaid("RAN");
      assertThat(mistaken.exitCode()).as(mistaken.text()).isEqualTo(ExitCode.BAD_INPUT);
    } finally {
      server.destroy();
    }
  }
}
