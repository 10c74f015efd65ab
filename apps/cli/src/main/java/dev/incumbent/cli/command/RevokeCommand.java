package dev.incumbent.cli.command;

import com.google.gson.JsonObject;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.Waiting;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.fencing.FencingToken;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code revoke}: ends one leadership, and waits until it has ended. */
@Command(
    name = "revoke",
    description = {
      "Revokes the leadership with the given token, and waits until it has ended.",
      "The leader is asked to stop. If it does not respond, the leadership ends after a "
          + "full TTL.",
      RevokeCommand.SURVIVORS
    },
    footer = "Waits indefinitely by default. Exits with 4 if --timeout expires.")
public final class RevokeCommand implements Runnable {
  /** The limit of every command that ends or forgets a leadership (L-11). */
  static final String SURVIVORS =
      "This can succeed while a leader that survives outages is cut off and still works. To stop such a leader, use 'fence move'.";

  @Parameters(index = "0", paramLabel = "ELECTION", description = "The election.")
  private String election = "";

  @Option(
      names = "--token",
      required = true,
      paramLabel = "N",
      description = "The leadership's token.")
  private String token = "";

  @Mixin private final KeyOption key = new KeyOption();

  private final GlobalOptions options;

  public RevokeCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public void run() {
    ElectionName given = new ElectionName(election);
    FencingToken revoked = WriterOptions.token(token);
    try (Coordinator coordinator = options.connectWithoutBound()) {
      revoke(coordinator, key.resolve(given, coordinator), revoked);
    }
  }

  private void revoke(Coordinator coordinator, ElectionName name, FencingToken revoked) {
    try (HolderWatch watch = new HolderWatch(coordinator, name)) {
      Waiting.on(coordinator.elections().revoke(name, revoked));
      Optional<Duration> timeout = options.givenTimeout();
      if (!watch.await(h -> h.map(n -> n.token().compareTo(revoked) > 0).orElse(true), timeout)) {
        throw CommandFailures.outcomeUnknown(
            "the revocation of token " + token, timeout.orElse(Duration.ZERO));
      }
      options.output().answer(() -> "token " + token + " is revoked", () -> object(name, revoked));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static JsonObject object(ElectionName name, FencingToken revoked) {
    JsonObject object = new JsonObject();
    object.addProperty("election", name.value());
    object.addProperty("endedToken", revoked.value());
    return object;
  }
}
