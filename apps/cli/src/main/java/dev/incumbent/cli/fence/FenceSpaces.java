package dev.incumbent.cli.fence;

import com.google.gson.JsonObject;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.Waiting;
import dev.incumbent.cli.fence.FenceMoveCommand.ClusterId;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.fencing.TokenSpace;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Finds and prints the token space that a fence accepts. */
final class FenceSpaces {
  private FenceSpaces() {}

  /**
   * The coordinator's token space, with the name under which it stores or will store the election.
   *
   * @param option the option that gives the cluster id instead
   */
  static TokenSpace fromCoordinator(GlobalOptions options, ElectionName name, String option) {
    try (Coordinator coordinator = options.connect()) {
      return of(coordinator, name, option);
    }
  }

  /** The same for a coordinator that is connected. */
  static TokenSpace of(Coordinator coordinator, ElectionName name, String option) {
    var read = coordinator.elections().find(name, Freshness.STALE);
    // A client's first request can outlast the wait for the id, so ask again once it has
    // answered.
    String id =
        ClusterId.find(coordinator)
            .or(() ->
                read.handle((_, thrown) -> thrown == null).join()
                    ? ClusterId.find(coordinator)
                    : Optional.empty())
            .orElseThrow(() -> noClusterId(read, option));
    ElectionName stored =
        Waiting.on(read).value().map(it -> it.view().election()).orElse(name.composed());
    return new TokenSpace(id, stored);
  }

  /** The read that accompanied the request for the id shows why that failed. */
  private static IncumbentException noClusterId(CompletableFuture<?> read, String option) {
    Throwable failure = read.handle((_, thrown) -> thrown).join();
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof RejectedException rejected) {
      return rejected;
    }
    String why =
        cause instanceof IncumbentException known ? known.failure().message() : "no answer in time";
    String message =
        "cannot read the coordinator's cluster id: %s. Check --coordinator, allow it more time with"
            + " --timeout, or pass %s";
    return Failure.of(
            FailureCode.UNAVAILABLE, message.formatted(why.replaceFirst("\\.\\z", ""), option))
        .toException();
  }

  /** The fields that the JSON of every fence command starts with. */
  static JsonObject json(String scope, TokenSpace space) {
    JsonObject object = new JsonObject();
    object.addProperty("scope", scope);
    object.addProperty("cluster", space.cluster());
    object.addProperty("election", space.election().value());
    return object;
  }
}
