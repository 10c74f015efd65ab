package dev.incumbent.cli.fence;

import com.google.gson.JsonObject;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.ManagedFence;
import dev.incumbent.fencing.TokenSpace;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code fence create}: creates an unclaimed fence for an election. */
@Command(
    name = "create",
    description = {
      "Creates a fence for an election.",
      "It also succeeds if the same cluster and election already have the fence.",
      "Run it once, like a migration. Running it at every startup would hide the loss of a fence."
    },
    footer = FenceOptions.FOOTER)
public final class FenceCreateCommand implements Callable<Integer> {
  @Mixin private FenceOptions fenceOptions = new FenceOptions();

  @Option(
      names = "--election",
      required = true,
      paramLabel = "ELECTION",
      description = "The election whose tokens the fence should accept.")
  private String election = "";

  @Option(
      names = "--cluster",
      paramLabel = "ID",
      description = "The cluster id of that election. Default: the id that --coordinator reports.")
  private @Nullable String cluster;

  private final GlobalOptions options;

  public FenceCreateCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws Exception {
    ElectionName name = new ElectionName(election);
    FenceLocation target = fenceOptions.location();
    try (ManagedFence fence = target.open(options)) {
      TokenSpace space =
          cluster == null
              ? FenceSpaces.fromCoordinator(options, name, "--cluster")
              : new TokenSpace(cluster, name);
      boolean created =
          target.callWithin(
              target.timeout(options), FailureCode.OUTCOME_UNKNOWN, () -> fence.create(space));
      JsonObject object = FenceSpaces.json(fence.scope(), space);
      object.addProperty("created", created);
      String text =
          "fence scope '%s' %s for %s"
              .formatted(fence.scope(), created ? "was created" : "already exists", space);
      options.output().answer(() -> text, () -> object);
      return ExitCode.DONE;
    }
  }
}
