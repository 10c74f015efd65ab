package dev.incumbent.cli.gameday;

import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.output.Output;
import dev.incumbent.cli.output.PageFile;
import dev.incumbent.election.Coordinator;
import java.util.ArrayList;
import java.util.List;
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
    description = {
      "Injects a fault into a running election, rolls it back, and reports the outcome.",
      "The report shows who led when, and whether each guarantee held. Without --yes, "
          + "it only prints the plan."
    },
    footer = {
      "",
      "Scenarios: leader-crash, leader-pause, handover, coordinator-crash, partition, "
          + "split-brain-attempt.",
      "Exits with 0 if the result is clean, 1 if a rule or an SLO was violated or a "
          + "rule could not be checked, 2 if a precondition fails, and 3 if no coordinator is "
          + "available.",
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
    GamedayConfig config = how.config(GameDayScenario.of(scenario));
    try (Coordinator coordinator = options.connect()) {
      GameDay.Plan plan = look(config, coordinator);
      boolean refused = plan.checks().stream().anyMatch(check -> !check.ok());
      Output output = options.output();
      if (refused || !yes) {
        output.answer(
            () -> GameDayText.plan(config, plan.checks(), plan.steps()) + end(refused),
            () -> GameDayJson.plan(config, plan.checks(), plan.steps()));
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

  private static GameDay.Plan look(GamedayConfig config, Coordinator coordinator) {
    InitialState survey = InitialState.of(coordinator, config.election());
    List<Precondition> checks = new ArrayList<>(Preconditions.of(survey));
    ScenarioRun play = ScenarioRun.of(config);
    checks.addAll(play.checks(survey));
    boolean ok = checks.stream().allMatch(Precondition::ok);
    return new GameDay.Plan(survey, play, checks, ok ? play.plan(survey) : List.of());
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
                mark -> output.note(GameDayText.mark(start, mark).trim()))
            .play();
    config.html().ifPresent(file -> write(file, report));
    output.answer(() -> GameDayText.full(report), () -> GameDayJson.full(report));
    return report.exitCode();
  }

  private void write(java.nio.file.Path file, GameDayReport report) {
    PageFile.write(file, new GameDayPage(report).html());
    options.output().note("wrote the report to " + file);
  }
}
