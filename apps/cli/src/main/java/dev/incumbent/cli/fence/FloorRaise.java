package dev.incumbent.cli.fence;

import dev.incumbent.cli.ProcessLabel;
import dev.incumbent.cli.Waiting;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.PermissionDeniedException;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.output.ShellWords;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Raises an election's tokens above the floor of a fence that moves to it (S-1). It never forces.
 *
 * <p>Only an election that exists can be raised. A missing one is created by a candidate that has
 * no fence and no work, and is deleted after the raise, which keeps its floor. If it stayed,
 * monitoring would take an idle lock for a service without a leader.
 */
final class FloorRaise {
  /** How far a leader can raise the floor by itself. */
  private static final long LEADERS_RAISE = 1L << 32;

  private static final long POLL_MILLIS = 100;

  private final Coordinator coordinator;
  private final ElectionName election;
  private final Duration timeout;

  FloorRaise(Coordinator coordinator, ElectionName election, Duration timeout) {
    this.coordinator = coordinator;
    this.election = election;
    this.timeout = timeout;
  }

  void beforeMove(long floor) throws InterruptedException {
    try {
      raise(floor);
    } catch (IncumbentException e) {
      String message = "the fence was not moved, because the tokens were not raised above %s: %s";
      throw Failure.of(e.code(), message.formatted(floor, e.failure().message())).toException();
    }
  }

  void afterMove(long floor) throws InterruptedException {
    try {
      raise(floor);
    } catch (IncumbentException e) {
      String message =
          "the fence was moved, but the tokens may still be below it (%s). Run 'incumbent"
              + " raise-floor %s --above %s'";
      throw Failure.of(
              FailureCode.OUTCOME_UNKNOWN,
              message.formatted(e.failure().message(), ShellWords.quote(election.value()), floor))
          .toException();
    }
  }

  private void raise(long floor) throws InterruptedException {
    OperatorAct raise = new OperatorAct.RaiseFloor(floor);
    Elections elections = coordinator.elections();
    try {
      await(elections.operate(election, raise));
    } catch (PermissionDeniedException e) {
      // The built-in cluster requires an admin, who is not needed where the next leader can raise.
      if (floor - lastToken() > LEADERS_RAISE) {
        throw e;
      }
    } catch (IncumbentException e) {
      // A floor that is too high is rejected first. Its remedy needs the election too, so it stays.
      if (e.code() != FailureCode.NOT_FOUND && (e.code() != FailureCode.REJECTED || exists())) {
        throw e;
      }
      create();
      await(elections.operate(election, raise));
      // A replica that has joined in the meantime keeps the election.
      var _ = elections.remove(election).exceptionally(_ -> null).join();
    }
  }

  private boolean exists() {
    return await(coordinator.elections().find(election, Freshness.LINEARIZABLE))
        .value()
        .isPresent();
  }

  private static <T> T await(CompletableFuture<T> call) {
    try {
      return Waiting.on(call);
    } catch (CompletionException e) {
      throw e.getCause() instanceof IncumbentException known ? known : e;
    }
  }

  /** Does not wait for a grant, which a restored cluster holds off. */
  private void create() throws InterruptedException {
    CampaignConfig campaign =
        CampaignConfig.of(election, new CandidateName(ProcessLabel.ofThisProcess()))
            .priority(-CampaignConfig.MAX_PRIORITY)
            .finishAfterLoss()
            .build();
    long now = System.nanoTime();
    // A store that has just started postpones campaigns.
    long start =
        CoordinatorWiring.of(coordinator)
            .findStartupEndNanos(Duration.ZERO)
            .filter(end -> end - now > 0)
            .orElse(now);
    try (Candidacy _ = coordinator.campaign(campaign, _ -> {})) {
      do {
        if (System.nanoTime() - start > timeout.toNanos()) {
          String message =
              "election '%s' could not be created in time. Check the coordinator with 'incumbent"
                  + " doctor', or raise --timeout";
          throw Failure.of(FailureCode.UNAVAILABLE, message.formatted(election)).toException();
        }
        Thread.sleep(POLL_MILLIS);
      } while (!exists());
    }
  }

  /** The built-in cluster's token counter, or 0 if no node reports it. */
  private long lastToken() {
    return coordinator.nodes().stream()
        .flatMap(it -> it.view().stream())
        .mapToLong(it -> it.counters().getOrDefault("tokens.left", FencingToken.MAX_VALUE))
        .map(left -> FencingToken.MAX_VALUE - left)
        .max()
        .orElse(0);
  }
}
