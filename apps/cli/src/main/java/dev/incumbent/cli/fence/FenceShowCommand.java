package dev.incumbent.cli.fence;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fence.jdbc.ProtectedTable;
import dev.incumbent.fencing.FenceState;
import dev.incumbent.fencing.ManagedFence;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code fence show}: prints a fence's record. */
@Command(
    name = "show",
    description = "Prints a fence's election, high-water token, last claim and protected tables.",
    footer = FenceOptions.FOOTER)
public final class FenceShowCommand implements Callable<Integer> {
  @Mixin private FenceOptions fenceOptions = new FenceOptions();

  private final GlobalOptions options;

  public FenceShowCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws Exception {
    FenceLocation target = fenceOptions.location();
    try (ManagedFence fence = target.open(options)) {
      String missing =
          "fence scope '%s' does not exist: create it with 'incumbent fence create'"
              .formatted(fence.scope());
      Callable<Optional<FenceState>> read =
          target.isMissingDatabase() ? Optional::empty : fence::findState;
      FenceState state =
          target
              .callWithin(target.timeout(options), FailureCode.UNAVAILABLE, read)
              .orElseThrow(() -> Failure.of(FailureCode.NOT_FOUND, missing).toException());
      List<ProtectedTable> tables =
          target.isPostgres() ? new ProtectedTables(target, options).of(state.scope()) : List.of();
      JsonObject object = object(state);
      StringBuilder text = new StringBuilder(text(state));
      JsonArray array = new JsonArray();
      for (ProtectedTable table : tables) {
        array.add(ProtectedTables.json(table));
        text.append("\n").append(ProtectedTables.text(table));
        ProtectedTables.findProblem(table).ifPresent(it -> text.append("\n  WARNING: ").append(it));
      }
      if (target.isPostgres()) {
        object.add("protectedTables", array);
      }
      options.output().answer(text::toString, () -> object);
      return ExitCode.DONE;
    }
  }

  private static String text(FenceState state) {
    String fence = "fence scope '" + state.scope() + "' of " + state.space();
    if (state.grant().isEmpty()) {
      return fence + " is unclaimed, and accepts a claim above token " + state.token();
    }
    return "%s was claimed with token %s by grant %s%s"
        .formatted(
            fence,
            state.token(),
            state.grant(),
            state.claimedAt().map(at -> " at " + at).orElse(""));
  }

  private static JsonObject object(FenceState state) {
    JsonObject object = FenceSpaces.json(state.scope(), state.space());
    object.addProperty("token", state.token());
    if (!state.grant().isEmpty()) {
      object.addProperty("grant", state.grant());
      state.claimedAt().map(Instant::toString).ifPresent(at -> object.addProperty("claimedAt", at));
    }
    return object;
  }
}
