package dev.incumbent.client;

import dev.incumbent.core.session.ClientAction;
import dev.incumbent.error.Failure;
import java.util.Optional;

/**
 * Broken on purpose: the work begins, and no fence is claimed. The checker must say S-4.
 *
 * <p>Claims that only came late would race with the work, which a cold JVM can take a second to
 * begin.
 */
final class Promotion {
  Promotion(
      LeadershipRun.CandidacyResources candidacy,
      ClientAction.Promote promote,
      HeldLeadership leadership,
      Clocks clocks) {}

  boolean isCompleteByGrant() {
    return true;
  }

  Optional<Failure> run() {
    return Optional.empty();
  }
}
