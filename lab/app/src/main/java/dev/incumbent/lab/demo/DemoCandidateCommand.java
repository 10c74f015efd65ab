package dev.incumbent.lab.demo;

import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.history.HistoryFile;
import dev.incumbent.lab.harness.LedgerTable;
import dev.incumbent.lab.harness.StdinCommands;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The main command of a candidate process, which the demo starts. */
@Command(name = "demo-contender", hidden = true, description = "One candidate of the demo.")
public final class DemoCandidateCommand implements Runnable {
  @Option(names = "--as", required = true)
  private String name = "";

  @Option(names = "--process", required = true)
  private String process = "";

  @Option(names = "--election", required = true)
  private String election = "";

  @Option(names = "--database", required = true)
  private String database = "";

  @Option(names = "--history", required = true)
  private Path history = Path.of("");

  private final GlobalOptions options;

  public DemoCandidateCommand(GlobalOptions options) {
    this.options = options;
  }

  /** The main class and arguments that start a candidate. */
  static List<String> mainAndArgs(
      String coordinator,
      String candidate,
      String process,
      ElectionName election,
      String database,
      Path history) {
    return List.of(
        "dev.incumbent.cli.Main",
        "demo-contender",
        "--coordinator",
        coordinator,
        "--as",
        candidate,
        "--process",
        process,
        "--election",
        election.value(),
        "--database",
        database,
        "--history",
        history.toString());
  }

  @Override
  public void run() {
    LedgerTable ledger = DemoDatabase.ledger(database);
    try {
      if (ledger.fence().findRecord().isEmpty()) {
        throw new IllegalStateException("the fence's row is missing");
      }
    } catch (SQLException e) {
      throw new IllegalStateException("cannot reach the database", e);
    }
    ElectionName electionName = new ElectionName(election);
    Coordinator coordinator = options.connect();
    DemoCandidate candidate =
        new DemoCandidate(
            process,
            electionName,
            coordinator.store(),
            ledger,
            new CandidateReports(new HistoryFile(history), options.surroundings().out()));
    StdinCommands.readBeside(
        options.surroundings().in(),
        command -> candidate.execute(command[0]),
        () -> {
          // A write that is held in its transaction would otherwise never return.
          candidate.execute("go");
          coordinator.close();
        });
    try {
      candidate.run(coordinator, new CandidateName(name));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    coordinator.close();
  }
}
