package dev.incumbent.cluster.engine;

import java.time.Duration;

/**
 * The timeouts of the Raft engine.
 *
 * @param electionTimeoutMin the minimum election timeout. A follower starts an election if it hears
 *     nothing from a leader for a random time between this and the maximum. The leader's heartbeat
 *     interval is half of it
 * @param electionTimeoutMax the maximum election timeout
 * @param requestTimeout the time after which a vote or append request to a peer is retried
 */
public record EngineTimings(
    Duration electionTimeoutMin, Duration electionTimeoutMax, Duration requestTimeout) {

  private static final Duration SMALLEST = Duration.ofMillis(50);
  private static final Duration LARGEST = Duration.ofSeconds(10);

  public EngineTimings {
    requireInRange("election timeout minimum", electionTimeoutMin);
    requireInRange("election timeout maximum", electionTimeoutMax);
    requireInRange("request timeout", requestTimeout);
    if (electionTimeoutMin.compareTo(electionTimeoutMax) >= 0) {
      throw new IllegalArgumentException(
          "election timeout minimum %s must be less than the maximum %s"
              .formatted(electionTimeoutMin, electionTimeoutMax));
    }
  }

  /** Returns timeouts that suit a single machine or a single data centre. */
  public static EngineTimings defaults() {
    return new EngineTimings(Duration.ofMillis(150), Duration.ofMillis(300), Duration.ofSeconds(1));
  }

  private static void requireInRange(String name, Duration value) {
    if (value.compareTo(SMALLEST) < 0 || value.compareTo(LARGEST) > 0) {
      throw new IllegalArgumentException(
          "%s %s is out of range: expected %s to %s".formatted(name, value, SMALLEST, LARGEST));
    }
  }
}
