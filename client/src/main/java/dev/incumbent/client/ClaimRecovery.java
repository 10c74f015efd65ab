package dev.incumbent.client;

import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Checks every 5 s whether the cause of a failed promotion still holds. A standby may not be
 * elected again for months, so its next promotion cannot answer that.
 *
 * <p>The report stays while a fence's check fails. A check does not see every cause, so one that
 * passes ends the report only if an earlier one failed, or if a successor has completed its
 * promotion. Any other report expires.
 *
 * <p>Thread-safe.
 */
final class ClaimRecovery {
  private final Set<ClientCandidacy> watched = ConcurrentHashMap.newKeySet();
  private final ClientWarmUp warmUp;
  private final LeadObstacles obstacles;
  private final ClientProblems problems;
  private final PendingCalls calls;

  ClaimRecovery(ClientCandidacies.Common common, PendingCalls calls) {
    warmUp = common.warmUp();
    obstacles = common.obstacles();
    problems = common.problems();
    this.calls = calls;
  }

  /** Does not block. */
  void watch(ClientCandidacy candidacy) {
    if (watched.add(candidacy)) {
      warmUp.checkFences(candidacy, 0, fails -> again(candidacy, fails));
    }
  }

  private void again(ClientCandidacy candidacy, boolean hasFailed) {
    if (candidacy.isWaiting() && obstacles.has(candidacy.resources().id())) {
      warmUp.checkFences(
          candidacy, ClientWarmUp.AGAIN_MILLIS, fails -> checked(candidacy, fails, hasFailed));
    } else {
      watched.remove(candidacy);
    }
  }

  private void checked(ClientCandidacy candidacy, boolean fails, boolean hasFailed) {
    LeadershipRun run = candidacy.newestRun().orElseThrow();
    ElectionName election = run.leadership().election();
    long id = candidacy.resources().id();
    Runnable clear =
        () -> {
          obstacles.clear(id);
          problems.claimed(election);
        };
    if (fails) {
      obstacles.renew(id).ifPresent(cause -> problems.claimFailed(election, cause));
    } else if (candidacy.isWaiting() && hasFailed) {
      clear.run();
    } else if (candidacy.isWaiting() && !run.mayFailOnlyHere()) {
      var _ =
          hasSuccessor(run.leadership())
              .thenAccept(has -> {
                if (has) {
                  clear.run();
                }
              });
    }
    again(candidacy, fails);
  }

  /** Reads the copy of the election that the client keeps for a candidate. */
  private CompletionStage<Boolean> hasSuccessor(Leadership failed) {
    Query query = new Query.Election(failed.election());
    return calls
        .read(call -> new ClientEvent.Ask(call, query, true, Optional.empty()))
        .thenApply(answer ->
            ReplyMapping.page(answer).elections().stream()
                .flatMap(it -> it.view().holder().stream())
                .anyMatch(it -> it.promoted() && it.token().value() > failed.token().value()));
  }
}
