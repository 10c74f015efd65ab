package dev.incumbent.cli.command;

import com.google.gson.JsonObject;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.Waiting;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.internal.ElectionKind;
import dev.incumbent.election.internal.Successors;
import dev.incumbent.fencing.FencingToken;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code handover}: asks the holder to hand over, and waits until it has. */
@Command(
    name = "handover",
    description = {
      "Asks the leader to stop its work and hand over to another candidate.",
      "Returns when a new leader is elected. Exits with 1 if that is not the named candidate or, without --to, if it is the same as before."
    },
    footer = "Waits indefinitely by default. Exits with 4 if --timeout expires.")
public final class HandoverCommand implements Runnable {
  @Parameters(index = "0", paramLabel = "ELECTION", description = "The election.")
  private String election = "";

  @Option(
      names = "--to",
      paramLabel = "NAME",
      description =
          "The candidate that should become the leader. Default: the first waiting one."
              + " It must have a priority above -1000. If there is none, exit with 1 without"
              + " disturbing the leader.")
  private @Nullable String to;

  private final GlobalOptions options;

  public HandoverCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public void run() {
    ElectionName name = new ElectionName(election);
    Optional<CandidateName> named = Optional.ofNullable(to).map(CandidateName::new);
    try (Coordinator coordinator = options.connectWithoutBound();
        HolderWatch watch = new HolderWatch(coordinator, name)) {
      if (named.isPresent() && ElectionKind.of(election).isShard()) {
        options.output().aside(Successors.SHARD.formatted(name));
      }
      Optional<ElectionView> before = named.isPresent() ? Optional.empty() : read(coordinator);
      CandidateName successor =
          named
              .or(() -> before.map(Successors::require))
              .orElseThrow(() -> CommandFailures.noSuchElection(name));
      FencingToken asked = Waiting.on(coordinator.elections().requestHandover(name, successor));
      options.output().note("asked the leader with token " + asked + " to hand over");
      awaitSuccessor(watch, asked);
      HolderWatch.Holder now =
          watch.holder().orElseThrow(() -> CommandFailures.noSuchElection(name));
      var former = before.flatMap(ElectionView::holder).map(ElectionView.Holder::candidate);
      boolean isAnother = former.isPresent() && !former.get().equals(now.candidate());
      if (!isAnother && !now.candidate().equals(successor)) {
        throw CommandFailures.no(
            "'"
                + successor
                + "' was not elected: '"
                + now.candidate()
                + "' leads with token "
                + now.token());
      }
      options.output().answer(() -> now.candidate() + " " + now.token(), () -> object(asked, now));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private Optional<ElectionView> read(Coordinator coordinator) {
    var read = coordinator.elections().find(new ElectionName(election), Freshness.LINEARIZABLE);
    return Waiting.on(read).value().map(it -> it.view());
  }

  private void awaitSuccessor(HolderWatch watch, FencingToken asked) throws InterruptedException {
    Optional<Duration> timeout = options.givenTimeout();
    if (!watch.await(h -> h.isPresent() && h.get().token().compareTo(asked) > 0, timeout)) {
      throw CommandFailures.outcomeUnknown(
          "the handover of '" + election + "'", timeout.orElse(Duration.ZERO));
    }
  }

  private JsonObject object(FencingToken asked, HolderWatch.Holder now) {
    JsonObject object = new JsonObject();
    object.addProperty("election", election);
    object.addProperty("endedToken", asked.value());
    object.addProperty("candidate", now.candidate().value());
    object.addProperty("token", now.token().value());
    return object;
  }
}
