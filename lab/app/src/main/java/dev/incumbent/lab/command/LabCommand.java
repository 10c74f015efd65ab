package dev.incumbent.lab.command;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.lab.report.Cell;
import dev.incumbent.lab.report.LabReport;
import dev.incumbent.lab.simulation.election.Findings;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code lab}: runs the election lab, and writes its report. */
@Command(
    name = "lab",
    description = {
      "Plays the classic failures against the classic election algorithms.",
      "Runs models of Bully, a plain lease, Redlock, Paxos, ZAB and Raft, and the production code,"
          + " in virtual time. Writes one self-contained HTML report."
    })
public final class LabCommand implements Callable<Integer> {
  // A typical seed. Seed 1, for example, also cuts off the coordinator's leader, which hides the
  // overlaps of ON_SUSPICION.
  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "The same seed gives the same report. Default: ${DEFAULT-VALUE}.")
  private long seed = 7;

  @Option(
      names = "--out",
      paramLabel = "FILE",
      description = "The report, which is replaced if it exists. Default: ${DEFAULT-VALUE}.")
  private Path out = Path.of("election-lab.html");

  private final GlobalOptions options;

  public LabCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() {
    Path file = out.toAbsolutePath();
    if (Files.isDirectory(file)) {
      throw cannotWrite("it is a directory");
    }
    if (!Files.isDirectory(Objects.requireNonNull(file.getParent()))) {
      throw cannotWrite("its directory does not exist");
    }
    LabReport report = new LabReport(seed);
    try {
      Files.writeString(file, report.html());
    } catch (FileSystemException e) {
      throw cannotWrite(Objects.requireNonNullElse(e.getReason(), "access is denied"));
    } catch (IOException e) {
      throw cannotWrite(String.valueOf(e.getMessage()));
    }
    options.output().answer(() -> summary(report, file), () -> json(report, file));
    return ExitCode.DONE;
  }

  private CommandFailedException cannotWrite(String cause) {
    return CommandFailedException.badInput(
        "cannot write the report to '" + out + "': " + cause + ". Choose another file with --out.");
  }

  private String summary(LabReport report, Path file) {
    long harmed =
        report.cells().stream().filter(cell -> cell.run().findings().staleAccepted() > 0).count();
    return "Played %s runs with seed %s; a stale write was accepted in %s.\nOpen %s in a browser."
        .formatted(report.cells().size(), seed, harmed, file);
  }

  private JsonObject json(LabReport report, Path file) {
    JsonArray runs = new JsonArray();
    for (Cell cell : report.cells()) {
      Findings findings = cell.run().findings();
      JsonObject run = new JsonObject();
      run.addProperty("id", cell.id());
      run.addProperty("twoLeadersMillis", findings.twoLeadersMillis());
      run.addProperty("noLeaderMillis", findings.noLeaderMillis());
      run.addProperty("staleAccepted", findings.staleAccepted());
      run.addProperty("stalePartial", findings.stalePartial());
      run.addProperty("staleRejected", findings.staleRejected());
      run.addProperty("currentRejected", findings.currentRejected());
      run.addProperty("messages", findings.messages());
      runs.add(run);
    }
    JsonObject object = new JsonObject();
    object.addProperty("seed", seed);
    object.addProperty("file", file.toString());
    object.add("runs", runs);
    return object;
  }
}
