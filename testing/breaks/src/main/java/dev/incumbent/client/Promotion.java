package dev.incumbent.client;

import dev.incumbent.core.session.ClientAction;
import dev.incumbent.error.Failure;
import java.util.Optional;

/**
 * Seeded bug: the work starts without claiming any fence. The checker must report S-4.
 *
 * <p>Merely delaying the claims would race with the work, which can take a second to start on a
 * cold JVM.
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
