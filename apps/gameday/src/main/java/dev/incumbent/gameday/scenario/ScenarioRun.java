package dev.incumbent.gameday.scenario;

import dev.incumbent.gameday.check.Precondition;
import dev.incumbent.gameday.config.GamedayConfig;
import dev.incumbent.gameday.observation.InitialState;
import java.util.List;

/** A scenario's preconditions, plan and execution. */
public interface ScenarioRun {
  /** Checks the scenario's own preconditions and finds its target. Changes nothing. */
  List<Precondition> checks(InitialState initial);

  /** Describes the steps, one per line. Only called after all preconditions have held. */
  List<String> plan(InitialState initial);

  /**
   * Runs the scenario. If it is interrupted, the context's stopper resumes paused processes.
   *
   * @throws InterruptedException if the game day was aborted
   */
  void play(GameDayContext context) throws InterruptedException;

  /** Creates the configured scenario. */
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
