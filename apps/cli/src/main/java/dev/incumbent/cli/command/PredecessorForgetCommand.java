package dev.incumbent.cli.command;

import com.google.gson.JsonObject;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.fencing.FencingToken;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code predecessor forget}: stops later leaders from fencing a predecessor. */
@Command(
    name = "forget",
    description = {
      "Confirms that an ended leadership can no longer write.",
      "Later leaders do not claim its fences or act against its processes.",
      RevokeCommand.SURVIVORS
    })
public final class PredecessorForgetCommand implements Runnable {
  @Parameters(index = "0", paramLabel = "ELECTION", description = "The election.")
  private String election = "";

  @Option(
      names = "--token",
      required = true,
      paramLabel = "N",
      description = "The leadership's token.")
  private String token = "";

  private final GlobalOptions options;

  public PredecessorForgetCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public void run() {
    FencingToken forgotten = WriterOptions.token(token);
    JsonObject object = new JsonObject();
    object.addProperty("forgottenToken", forgotten.value());
    OperatorActions.run(
        options,
        election,
        new OperatorAct.ForgetPredecessor(forgotten),
        "the predecessor with token " + forgotten + " is forgotten",
        object);
  }
}
