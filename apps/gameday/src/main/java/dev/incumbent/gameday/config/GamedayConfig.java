package dev.incumbent.gameday.config;

import dev.incumbent.election.ElectionName;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings of a game day.
 *
 * @param pause how long a leader is paused or a node partitioned; empty for the scenario's default
 * @param headStart how much earlier a paused leader's work resumes than its supervisor
 * @param timeout how long to wait for each expected event
 * @param allowance added to each time limit, for detection and response latency
 * @param to the successor in a handover; empty for the next in the queue
 * @param node the address of the coordinator node to crash or partition; empty for the Raft leader
 * @param restart the command that restarts a crashed process
 * @param check the command that tests the application's data
 * @param builtIn whether the coordinator is the built-in cluster, which has keys and nodes
 */
public record GamedayConfig(
    ElectionName election,
    GameDayScenario scenario,
    Slos slos,
    Optional<Duration> pause,
    Duration headStart,
    Duration timeout,
    Duration allowance,
    Optional<String> to,
    Optional<String> node,
    Optional<String> restart,
    Optional<String> check,
    boolean builtIn,
    GameDayRunner runner) {
  /** Rejects a scenario that the coordinator does not support. */
  public GamedayConfig {
    if (!builtIn) {
      scenario.requireSupportedByStore(check.isPresent());
    }
  }
}
