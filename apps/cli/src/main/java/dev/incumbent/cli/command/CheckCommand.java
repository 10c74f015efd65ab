package dev.incumbent.cli.command;

import com.google.gson.JsonObject;
import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.Waiting;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Read;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.output.Output;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code check}: asks the coordinator whether a token is still current. */
@Command(
    name = "check",
    description = {
      "Checks whether a token is still the current leader's.",
      "This is weaker than a fence. The check and your next action are separate steps, so the "
          + "caller can pause between them and act after a new leader has taken over. A fence "
          + "checks the token and applies the write in one step. Use check only for effects "
          + "that cannot be fenced.",
      "A token that has a successor is never reported as current. Without one, a store's lease is "
          + "judged by comparing the leader's wall clock with this host's: if this clock is "
          + "behind, a dead leader appears current for longer, and if it is ahead by most of "
          + "the TTL, a live leader can appear expired. The built-in cluster uses no wall "
          + "clock."
    },
    footer = {
      "",
      "Exit codes: 0 current, 1 not current, 2 bad input, 3 unknown (no coordinator, no quorum, "
          + "or an answer that may be stale). Act only on 0."
    })
public final class CheckCommand implements Callable<Integer> {
  /** The first read includes connecting, which can take longer than a short lease has left. */
  private static final int READS = 3;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "ELECTION",
      description = "The election. Default: $" + WriterOptions.ELECTION_VARIABLE + ".")
  private @Nullable String election;

  @Option(
      names = "--token",
      paramLabel = "N",
      description = "The fencing token. Default: $" + WriterOptions.TOKEN_VARIABLE + ".")
  private @Nullable String token;

  @Option(
      names = "--grant",
      paramLabel = "G",
      description =
          "The grant id, which tells equal tokens apart after a coordinator was restored or "
              + "replaced. Default without --token: $"
              + WriterOptions.GRANT_VARIABLE
              + ".")
  private @Nullable String grant;

  private final GlobalOptions options;

  public CheckCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() {
    Map<String, String> environment = options.surroundings().environment();
    ElectionName name =
        new ElectionName(
            WriterOptions.required(
                election, "ELECTION", WriterOptions.ELECTION_VARIABLE, environment));
    FencingToken asked =
        WriterOptions.token(
            WriterOptions.required(token, "--token", WriterOptions.TOKEN_VARIABLE, environment));
    String id =
        grant != null || token != null ? grant : environment.get(WriterOptions.GRANT_VARIABLE);
    Optional<GrantId> askedGrant = Optional.ofNullable(id).map(GrantId::parse);
    try (Coordinator coordinator = options.connectToRead()) {
      TokenVerdict verdict = ask(coordinator.elections(), name, asked, askedGrant);
      print(name, asked, verdict);
      return verdict.isCurrent() ? ExitCode.DONE : ExitCode.NO;
    }
  }

  private static TokenVerdict ask(
      Elections elections, ElectionName name, FencingToken token, Optional<GrantId> grant) {
    for (int i = 0; i < READS; i++) {
      long startNanos = System.nanoTime();
      Read<Optional<Elections.Listed>> read =
          Waiting.on(elections.find(name, Freshness.LINEARIZABLE));
      long readMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
      Optional<TokenVerdict> verdict = TokenVerdict.of(read, token, grant, readMillis);
      if (verdict.isPresent()) {
        return verdict.get();
      }
    }
    String message =
        "cannot tell whether token %s of '%s' is current: the coordinator's answer may be stale,"
            + " or does not show that the lease is still running. Treat it as not current";
    throw CommandFailedException.of(FailureCode.UNAVAILABLE, message.formatted(token, name));
  }

  private void print(ElectionName name, FencingToken asked, TokenVerdict verdict) {
    JsonObject object = new JsonObject();
    object.addProperty("election", name.value());
    object.addProperty("token", asked.value());
    object.addProperty("current", verdict.isCurrent());
    object.addProperty("reason", Output.word(verdict.reason()));
    object.addProperty("leaseLeftMillis", verdict.leaseLeftMillis());
    String text =
        "token %s of '%s' is %s: %s"
            .formatted(
                asked,
                name,
                verdict.isCurrent() ? "current" : "not current",
                verdict.reason().text);
    options.output().answer(() -> text, () -> object);
  }
}
