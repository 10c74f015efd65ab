package dev.incumbent.cli.fence;

import com.google.gson.JsonObject;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.NodeReport;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.FenceState;
import dev.incumbent.fencing.ManagedFence;
import dev.incumbent.fencing.TokenSpace;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code fence move}: makes a fence accept the tokens of another election or coordinator (S-1). */
@Command(
    name = "move",
    description = {
      "Moves a fence to another election or coordinator.",
      "The fence then accepts only that election's tokens, above a floor that is higher "
          + "than every earlier token.",
      "It raises the coordinator's tokens above that floor, like 'raise-floor' without --force."
    },
    footer = FenceOptions.FOOTER)
public final class FenceMoveCommand implements Callable<Integer> {
  @Mixin private FenceOptions fenceOptions = new FenceOptions();

  @Option(
      names = "--to-election",
      required = true,
      paramLabel = "ELECTION",
      description = "The election whose tokens the fence should accept.")
  private String election = "";

  @Option(
      names = "--to-cluster",
      paramLabel = "ID",
      description =
          "The cluster id of that election. Default: the id that --coordinator reports."
              + " With it, no coordinator is contacted, and its tokens are not raised.")
  private @Nullable String cluster;

  @Option(
      names = "--floor",
      paramLabel = "N",
      description = "The new floor. Default: the fence's high-water token plus 1.")
  private @Nullable Long floor;

  private final GlobalOptions options;

  public FenceMoveCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws Exception {
    ElectionName name = new ElectionName(election);
    FenceLocation target = fenceOptions.location();
    try (ManagedFence fence = target.open(options)) {
      if (cluster != null) {
        TokenSpace to = new TokenSpace(cluster, name);
        return print(fence, to, move(target, fence, to));
      }
      try (Coordinator coordinator = options.connect()) {
        TokenSpace to = FenceSpaces.of(coordinator, name, "--to-cluster");
        FloorRaise tokens = new FloorRaise(coordinator, to.election(), options.timeout());
        return print(fence, to, raiseAndMove(target, fence, to, tokens));
      }
    }
  }

  /**
   * Raises first, so that a floor which the coordinator rejects moves nothing. A leader of the old
   * election can still claim the fence until the move, whose floor is then higher.
   */
  private long raiseAndMove(
      FenceLocation target, ManagedFence fence, TokenSpace to, FloorRaise tokens) throws Exception {
    Optional<FenceState> state =
        target.callWithin(target.timeout(options), FailureCode.UNAVAILABLE, fence::findState);
    long expected = 0;
    // The move itself explains a missing fence.
    if (state.isPresent()) {
      boolean isRepeated = floor != null && state.get().isMovedTo(to, floor);
      expected = isRepeated ? state.get().token() : state.get().floorForMove(wanted());
      tokens.beforeMove(expected);
    }
    long set = move(target, fence, to);
    if (set > expected) {
      tokens.afterMove(set);
    }
    return set;
  }

  private long move(FenceLocation target, ManagedFence fence, TokenSpace to) throws Exception {
    return target.call(() -> fence.move(to, wanted(), target.timeout(options)));
  }

  private OptionalLong wanted() {
    return floor == null ? OptionalLong.empty() : OptionalLong.of(floor);
  }

  private int print(ManagedFence fence, TokenSpace to, long set) {
    JsonObject object = FenceSpaces.json(fence.scope(), to);
    object.addProperty("floor", set);
    String text =
        "fence scope '%s' now accepts the tokens of %s above %s".formatted(fence.scope(), to, set);
    options.output().answer(() -> text, () -> object);
    return ExitCode.DONE;
  }

  /** The id of a coordinator's cluster, which its tokens belong to. */
  public static final class ClusterId {
    private ClusterId() {}

    /** As its nodes have told this client by now; empty if none has. */
    public static Optional<String> find(Coordinator coordinator) {
      return coordinator.nodes().stream()
          .map(NodeReport::view)
          .flatMap(view -> view.stream().map(it -> it.cluster()))
          .filter(id -> !id.isEmpty())
          .findFirst();
    }
  }
}
