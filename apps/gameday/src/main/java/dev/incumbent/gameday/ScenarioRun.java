package dev.incumbent.gameday;

import java.util.List;

/** A scenario: what it needs, what it would do, and how it is done. */
interface ScenarioRun {
  /** What must be so besides what each scenario needs; finds on whom it acts. Changes nothing. */
  List<Precondition> checks(InitialState initial);

  /** What it does, to whom, a step a line; asked only after all checks held. */
  List<String> plan(InitialState initial);

  /**
   * Does it. What it stops is continued by the stage's stopper if it is interrupted.
   *
   * @throws InterruptedException if the game day was aborted
   */
  void play(GameDayContext context) throws InterruptedException;

  /** The play of a scenario. */
  static ScenarioRun of(GamedayConfig config) {
    return switch (config.scenario()) {
      case LEADER_CRASH -> new LeaderCrashScenario(config);
      case LEADER_PAUSE -> new LeaderPauseScenario(config);
      case HANDOVER -> new HandoverScenario(config);
      case COORDINATOR_CRASH -> new CoordinatorCrashScenario(config);
      case PARTITION -> new PartitionScenario(config);
      case SPLIT_BRAIN_ATTEMPT -> new SplitBrainScenario(config);
    };
  }
}
