package dev.incumbent.cli.command;

import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.output.PageFile;
import dev.incumbent.cli.supervisor.ForwardedSignal;
import dev.incumbent.election.Coordinator;
import dev.incumbent.gameday.GameDay;
import dev.incumbent.gameday.GameDayReport;
import dev.incumbent.gameday.config.AbortCause;
import dev.incumbent.gameday.config.GameDayScenario;
import dev.incumbent.gameday.config.GamedayConfig;
import dev.incumbent.gameday.report.GameDayJson;
import dev.incumbent.gameday.report.GameDayPage;
import dev.incumbent.gameday.report.GameDayText;
import dev.incumbent.output.Output;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code gameday}: injects a fault into a running election, rolls it back, and reports the outcome.
 */
@Command(
    name = "gameday",
    abbreviateSynopsis = true,
    description = {
      "Injects a fault into a running election, rolls it back, and reports the outcome.",
      "The report shows who led when, and whether each guarantee held. Without --yes, "
          + "it only prints the plan."
    },
    footer = {
      "",
      "Scenarios: leader-crash, leader-pause, handover, coordinator-crash, partition, "
          + "split-brain-attempt.",
      "With TLS, handover needs the permission 'operate' for the election. The last three need "
          + "'lead', because they write a key below incumbent.gameday/.",
      "Exits with 0 if the result is clean, 1 if a rule or an SLO was violated or a "
          + "rule could not be checked, 2 if a precondition fails, and 3 if no coordinator is "
          + "available. After signal n, it exits with 128+n.",
      "See docs/operations/game-days.md."
    })
public final class GamedayCommand implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "SCENARIO", description = "The scenario to run.")
  private String scenario = "";

  @Option(names = "--yes", description = "Run the scenario. Default: only print the plan.")
  private boolean yes;

  @Mixin private final GamedayOptions how = new GamedayOptions();

  private final GlobalOptions options;

  public GamedayCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws InterruptedException {
    GamedayConfig config = how.config(GameDayScenario.of(scenario), options);
    try (Coordinator coordinator = options.connect()) {
      GameDay.Plan plan = GameDay.plan(config, coordinator, yes);
      boolean refused = plan.isRefused();
      Output output = options.output();
      if (refused || !yes) {
        output.answer(
            () -> GameDayText.plan(config, plan) + end(refused),
            () -> GameDayJson.plan(config, plan));
        return refused ? ExitCode.BAD_INPUT : ExitCode.DONE;
      }
      plan.steps().forEach(step -> output.note("will " + step));
      return act(config, coordinator, plan);
    }
  }

  private static String end(boolean refused) {
    return refused
        ? "refused: nothing was done"
        : "dry run: nothing was done; pass --yes to run the scenario";
  }

  private Integer act(GamedayConfig config, Coordinator coordinator, GameDay.Plan plan)
      throws InterruptedException {
    Output output = options.output();
    long start = System.nanoTime();
    GameDayReport report =
        new GameDay(
                config,
                coordinator,
                plan,
                event -> output.note(GameDayText.mark(start, event).trim()))
            .play();
    how.html().ifPresent(file -> write(file, report));
    output.answer(() -> GameDayText.full(report), () -> GameDayJson.full(report));
    return exitCode(report);
  }

  private static int exitCode(GameDayReport report) {
    if (report.isViolated()) {
      return ExitCode.NO;
    }
    return report
        .abortCause()
        .map(GamedayCommand::exitCode)
        .orElse(report.isClean() ? ExitCode.DONE : ExitCode.NO);
  }

  private static int exitCode(AbortCause cause) {
    return switch (cause) {
      case SIGHUP -> ForwardedSignal.HUP.exitCode();
      case SIGINT -> ForwardedSignal.INT.exitCode();
      case SIGTERM -> ForwardedSignal.TERM.exitCode();
      case SLO_VIOLATED, STEP_FAILED -> ExitCode.NO;
      case UNOBSERVABLE -> ExitCode.UNREACHABLE;
    };
  }

  private void write(Path file, GameDayReport report) {
    PageFile.write(file, new GameDayPage(report).html());
    options.output().note("wrote the report to " + file);
  }
}
