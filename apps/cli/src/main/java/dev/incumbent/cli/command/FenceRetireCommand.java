package dev.incumbent.cli.command;

import com.google.gson.JsonObject;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.election.Names;
import dev.incumbent.election.OperatorAct;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code fence retire}: stops leaders from claiming a fence on behalf of their predecessors. */
@Command(
    name = "retire",
    description = {
      "Confirms that nothing can write through a fence any longer.",
      "Leaders stop claiming it on behalf of their predecessors. A candidate that "
          + "registers the fence still claims it.",
      RevokeCommand.SURVIVORS
    })
public final class FenceRetireCommand implements Runnable {
  @Parameters(index = "0", paramLabel = "ELECTION", description = "The election.")
  private String election = "";

  @Parameters(index = "1", paramLabel = "FENCE", description = "The fence's name.")
  private String fence = "";

  private final GlobalOptions options;

  public FenceRetireCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public void run() {
    Names.require("fence name", fence);
    JsonObject object = new JsonObject();
    object.addProperty("retiredFence", fence);
    OperatorActions.run(
        options,
        election,
        new OperatorAct.RetireFence(fence),
        "fence '" + fence + "' is retired",
        object);
  }
}
