package dev.incumbent.gameday.config;

import java.util.Arrays;
import java.util.stream.Collectors;

/** What a game day does to a running election. */
public enum GameDayScenario {
  /** Kills every process of the leader with SIGKILL. */
  LEADER_CRASH("leader-crash"),
  /** Pauses every process of the leader, then resumes them. */
  LEADER_PAUSE("leader-pause"),
  /** Asks the leader to hand over. */
  HANDOVER("handover"),
  /** Kills one coordinator node with SIGKILL. */
  COORDINATOR_CRASH("coordinator-crash"),
  /** Partitions one coordinator node from the others, then reconnects it. */
  PARTITION("partition"),
  /** Pauses the leader past its lease, resumes it, and checks that its write is rejected. */
  SPLIT_BRAIN_ATTEMPT("split-brain-attempt");

  private final String word;

  GameDayScenario(String word) {
    this.word = word;
  }

  public String word() {
    return word;
  }

  /**
   * Rejects a scenario that needs the built-in cluster's keys or nodes on another coordinator.
   *
   * @throws GameDayRefusedException if this scenario cannot run there
   */
  void requireSupportedByStore(boolean hasCheck) {
    if (this == SPLIT_BRAIN_ATTEMPT && !hasCheck) {
      throw new GameDayRefusedException(
          "scenario 'split-brain-attempt' requires the built-in cluster, or a test of your data: "
              + "pass --check COMMAND");
    }
    if (this == COORDINATOR_CRASH || this == PARTITION) {
      throw new GameDayRefusedException(
          "scenario '%s' requires the built-in cluster: use leader-crash, leader-pause or handover"
              .formatted(word));
    }
  }

  /** Returns the scenario with the given name, or rejects the name as bad input. */
  public static GameDayScenario of(String word) {
    return Arrays.stream(values())
        .filter(scenario -> scenario.word.equals(word))
        .findFirst()
        .orElseThrow(() ->
            new GameDayRefusedException(
                "scenario '"
                    + word
                    + "' is unknown: expected one of "
                    + Arrays.stream(values())
                        .map(GameDayScenario::word)
                        .collect(Collectors.joining(", "))));
  }
}
