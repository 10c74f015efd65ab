package dev.incumbent.cli.command;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.output.PageFile;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.gameday.config.GameDayScenario;
import dev.incumbent.gameday.config.GamedayConfig;
import dev.incumbent.gameday.config.Slos;
import dev.incumbent.spi.CoordinatorUri;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code gameday}. */
final class GamedayOptions {
  private static final Duration MAX_PAUSE = Duration.ofHours(1);

  @Option(
      names = "--election",
      required = true,
      paramLabel = "E",
      description = "The election to test.")
  private String election = "";

  @Option(
      names = "--slo-leaderless",
      paramLabel = "D",
      description = "Abort and roll back if there is no leader for longer than D.")
  private @Nullable Duration leaderless;

  @Option(
      names = "--slo-promotion",
      paramLabel = "D",
      description = "Abort and roll back if a new leader is not promoted within D.")
  private @Nullable Duration promotion;

  @Option(
      names = "--slo-unavailable",
      paramLabel = "D",
      description =
          "Abort and roll back if no write is acknowledged for D (coordinator-crash, "
              + "partition).")
  private @Nullable Duration unavailable;

  @Option(
      names = "--pause",
      paramLabel = "D",
      description =
          "How long the leader is paused or the node is partitioned. Default: depends "
              + "on the scenario.")
  private @Nullable Duration pause;

  @Option(
      names = "--head-start",
      paramLabel = "D",
      description =
          "How long the paused leader's work runs again before its supervisor is resumed "
              + "(split-brain-attempt). Default: 2s.")
  private Duration headStart = Duration.ofSeconds(2);

  @Option(
      names = "--patience",
      paramLabel = "D",
      description = "How long to wait for each expected event. Default: 60s.")
  private Duration patience = Duration.ofSeconds(60);

  @Option(
      names = "--allowance",
      paramLabel = "D",
      description =
          "Extra time added to each limit, for detection and response latency. Default: 1s.")
  private Duration allowance = Duration.ofSeconds(1);

  @Option(
      names = "--to",
      paramLabel = "NAME",
      description = "The successor (handover). Default: the next candidate in the queue.")
  private @Nullable String to;

  @Option(
      names = "--node",
      paramLabel = "HOST:PORT",
      description =
          "The node to crash or partition (coordinator-crash, partition). Default: the Raft "
              + "leader.")
  private @Nullable String node;

  @Option(
      names = "--restart",
      paramLabel = "COMMAND",
      description =
          "A shell command that restarts the crashed process, also after an abort. It may be the "
              + "service itself, which must be back within --patience.")
  private @Nullable String restart;

  @Option(
      names = "--check",
      paramLabel = "COMMAND",
      description =
          "A shell command that tests your data. It must exit with 0 within --patience, before "
              + "the fault and after recovery. Default: your data is not checked.")
  private @Nullable String check;

  @Option(
      names = "--html",
      paramLabel = "FILE",
      description = "Also write the report as an HTML page.")
  private @Nullable Path html;

  GamedayConfig config(GameDayScenario scenario, GlobalOptions options) {
    if (check != null && check.isBlank()) {
      throw CommandFailedException.badInput(
          "--check is empty: pass a command that tests your data");
    }
    requirePause();
    html().ifPresent(file -> PageFile.require("--html", file));
    return new GamedayConfig(
        new ElectionName(election),
        scenario,
        new Slos(
            Optional.ofNullable(leaderless),
            Optional.ofNullable(promotion),
            Optional.ofNullable(unavailable)),
        Optional.ofNullable(pause),
        headStart,
        patience,
        allowance,
        Optional.ofNullable(to).map(name -> new CandidateName(name).value()),
        Optional.ofNullable(node),
        Optional.ofNullable(restart),
        Optional.ofNullable(check),
        CoordinatorUri.of(options.coordinatorUri()).scheme().equals("incumbent"),
        new CommandLineGameDayRunner(options));
  }

  Optional<Path> html() {
    return Optional.ofNullable(html);
  }

  private void requirePause() {
    for (Duration given : new Duration[] {pause == null ? headStart : pause, headStart}) {
      if (given.compareTo(MAX_PAUSE) > 0) {
        throw CommandFailedException.badInput(
            "a pause of " + given.toMillis() + " ms is out of range: allowed up to 1h");
      }
    }
  }
}
