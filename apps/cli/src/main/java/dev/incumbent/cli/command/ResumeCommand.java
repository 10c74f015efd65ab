package dev.incumbent.cli.command;

import com.google.gson.JsonObject;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.jobs.JobDatabase;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.OperatorAct;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code resume}: resumes a paused election. */
@Command(
    name = "resume",
    description = {"Resumes a paused election."})
public final class ResumeCommand implements Runnable {
  @Parameters(index = "0", paramLabel = "ELECTION", description = "The election.")
  private String election = "";

  @Mixin private final JobDatabase database;

  private final GlobalOptions options;

  public ResumeCommand(GlobalOptions options) {
    this.options = options;
    this.database = new JobDatabase(options);
  }

  @Override
  public void run() {
    // First, because a job that has never run has no election to resume.
    Optional<String> jobPause = database.describePause(new ElectionName(election));
    jobPause.ifPresent(options.output()::warn);
    String subject = jobPause.isPresent() ? "only the election '" : "'";
    JsonObject object = new JsonObject();
    object.addProperty("paused", false);
    OperatorActions.run(
        options, election, new OperatorAct.Resume(), subject + election + "' is resumed", object);
  }
}
