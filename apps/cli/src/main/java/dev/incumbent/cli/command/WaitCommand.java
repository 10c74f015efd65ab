package dev.incumbent.cli.command;

import com.google.gson.JsonObject;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.Waiting;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Read;
import dev.incumbent.monitor.format.ElectionText;
import dev.incumbent.monitor.format.Json;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code wait}: returns when an election is held. */
@Command(
    name = "wait",
    description = "Waits until an election has a leader, and prints the leader's name and token.",
    footer = {
      "A leader whose renewal is overdue does not count.",
      "Waits indefinitely by default. Exits with 3 if --timeout expires."
    })
public final class WaitCommand implements Runnable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  @Parameters(index = "0", paramLabel = "ELECTION", description = "The election.")
  private String election = "";

  @Option(
      names = "--holder",
      paramLabel = "NAME",
      description = "Wait until this candidate is the leader.")
  private @Nullable String holder;

  private final GlobalOptions options;

  public WaitCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public void run() {
    ElectionName name = new ElectionName(election);
    Optional<CandidateName> wanted = Optional.ofNullable(holder).map(CandidateName::new);
    try (Coordinator coordinator = options.connectToWatch();
        HolderWatch watch = new HolderWatch(coordinator, name)) {
      Elections.Listed listed = await(coordinator, watch, name, wanted);
      ElectionView.Holder found = listed.view().holder().orElseThrow();
      if (listed.renewalAgeMillis().isPresent()) {
        options.output().aside(ElectionText.renewal(listed));
      }
      options
          .output()
          .answer(() -> found.candidate() + " " + found.token(), () -> object(name, listed));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** A renewal produces no event, so an overdue holder is polled. */
  private Elections.Listed await(
      Coordinator coordinator, HolderWatch watch, ElectionName name, Optional<CandidateName> wanted)
      throws InterruptedException {
    Predicate<CandidateName> isWanted = it -> wanted.map(it::equals).orElse(true);
    long startNanos = System.nanoTime();
    Optional<Duration> left = options.givenTimeout();
    String overdue = "";
    while (left.filter(Duration::isNegative).isEmpty()) {
      options.requireAccepted(coordinator);
      if (!watch.await(
          h -> h.map(HolderWatch.Holder::candidate).filter(isWanted).isPresent(),
          left.filter(it -> it.compareTo(POLL_INTERVAL) < 0)
              .or(() -> Optional.of(POLL_INTERVAL)))) {
        left = left(startNanos);
        continue;
      }
      Optional<Elections.Listed> listed =
          find(coordinator, name)
              .filter(it ->
                  it.view()
                      .holder()
                      .map(ElectionView.Holder::candidate)
                      .filter(isWanted)
                      .isPresent());
      if (listed.isPresent() && !listed.get().isOverdue()) {
        return listed.get();
      }
      if (listed.isPresent() && overdue.isEmpty()) {
        overdue = ElectionText.line(listed.get());
        options.output().aside(overdue);
      }
      Thread.sleep(POLL_INTERVAL.toMillis());
      left = left(startNanos);
    }
    throw CommandFailures.waitTimedOut(
        "election '"
            + election
            + "' was not held by "
            + wanted.map(w -> "'" + w + "'").orElse("any candidate")
            + (overdue.isEmpty() ? "" : " that renews its lease"),
        options.givenTimeout().orElse(Duration.ZERO));
  }

  private Optional<Duration> left(long startNanos) {
    return options.givenTimeout().map(it -> it.minusNanos(System.nanoTime() - startNanos));
  }

  /** A possibly stale read of the election; empty if it fails, as it may during a failover. */
  private static Optional<Elections.Listed> find(Coordinator coordinator, ElectionName name) {
    return Waiting.on(
        coordinator
            .elections()
            .find(name, Freshness.STALE)
            .thenApply(Read::value)
            .exceptionally(_ -> Optional.empty()));
  }

  private static JsonObject object(ElectionName election, Elections.Listed listed) {
    ElectionView.Holder holder = listed.view().holder().orElseThrow();
    JsonObject object = new JsonObject();
    object.addProperty("election", election.value());
    object.addProperty("candidate", holder.candidate().value());
    object.addProperty("token", holder.token().value());
    Json.addRenewalAge(object, listed);
    return object;
  }
}
