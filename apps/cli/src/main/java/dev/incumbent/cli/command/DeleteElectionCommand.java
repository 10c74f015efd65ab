package dev.incumbent.cli.command;

import com.google.gson.JsonObject;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.Waiting;
import dev.incumbent.election.Conditions;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code delete-election}: deletes an election that has no candidates. */
@Command(
    name = "delete-election",
    description = {
      "Deletes an election that has no candidates, including its history.",
      "Use it only if no former leader can still write, because the next leader does "
          + "not fence them.",
      "The name can be reused, but no token is ever granted twice.",
      "On a compare-and-set store, it first checks whether the holder and the waiters "
          + "are dead, which takes up to one TTL each.",
      RevokeCommand.SURVIVORS
    })
public final class DeleteElectionCommand implements Runnable {
  /** More than twice the longest TTL on a store: once for the holder, once for the waiters. */
  private static final Duration LONGEST_WATCH = Duration.ofSeconds(150);

  @Parameters(index = "0", paramLabel = "ELECTION", description = "The election.")
  private String election = "";

  private final GlobalOptions options;

  public DeleteElectionCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public void run() {
    ElectionName name = new ElectionName(election);
    JsonObject object = new JsonObject();
    object.addProperty("election", name.value());
    object.addProperty("deleted", true);
    try (Coordinator coordinator = connect(name)) {
      Waiting.on(coordinator.elections().remove(name));
      options.output().answer(() -> "'" + name + "' is deleted", () -> object);
    }
  }

  /** A holder that died a moment ago looks alive until its next renewal is missing. */
  private void awaitNextRenewal(Elections.Listed listed) {
    long ttlMillis = listed.view().holder().map(ElectionView.Holder::ttlMillis).orElse(0L);
    long leftMillis = ttlMillis / 4 - listed.renewalAgeMillis().orElse(ttlMillis);
    long mostMillis = options.givenTimeout().orElse(LONGEST_WATCH).toMillis();
    try {
      TimeUnit.MILLISECONDS.sleep(Math.min(leftMillis + 1, mostMillis));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Connects with a timeout that allows for the watch, once the coordinator is known to answer. */
  private Coordinator connect(ElectionName name) {
    Optional<Elections.Listed> listed;
    try (Coordinator coordinator = options.connect()) {
      listed = Waiting.on(coordinator.elections().find(name, Freshness.LINEARIZABLE)).value();
    }
    listed.ifPresent(this::awaitNextRenewal);
    if (listed.filter(Elections.Listed::stalled).isPresent()) {
      options
          .output()
          .aside("'" + name + "' seems blocked by a dead process: waiting for its lease to expire");
    }
    long delayMillis =
        listed
            .flatMap(it -> it.view().conditions().lockDelay())
            .map(Conditions.LockDelay::millis)
            .orElse(0L);
    return options.connect(
        Optional.of(options.givenTimeout().orElse(LONGEST_WATCH.plusMillis(delayMillis))),
        options.timings());
  }
}
