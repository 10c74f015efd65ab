package dev.incumbent.gameday.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The user's service level objectives. A game day that violates one is aborted and rolled back.
 *
 * @param leaderless the longest time without a working leader
 * @param promotion the longest time from a grant to its promotion
 * @param unavailable the longest time in which no write is acknowledged
 */
public record Slos(
    Optional<Duration> leaderless, Optional<Duration> promotion, Optional<Duration> unavailable) {
  /** An SLO's limit, and the worst value measured. */
  public record Outcome(String name, Duration allowed, Duration worst) {
    public boolean broken() {
      return worst.compareTo(allowed) > 0;
    }
  }

  /** Returns the outcome of each configured SLO. */
  public List<Outcome> outcomes(
      Duration leaderlessFor, Duration promotionFor, Duration unavailableFor) {
    List<Outcome> outcomes = new ArrayList<>();
    leaderless.ifPresent(d -> outcomes.add(new Outcome("leaderless", d, leaderlessFor)));
    promotion.ifPresent(d -> outcomes.add(new Outcome("promotion", d, promotionFor)));
    unavailable.ifPresent(d -> outcomes.add(new Outcome("unavailable", d, unavailableFor)));
    return outcomes;
  }
}
