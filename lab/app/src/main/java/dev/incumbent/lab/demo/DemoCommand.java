package dev.incumbent.lab.demo;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.dev.TemporaryDirectory;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code demo}: elects leaders, injects faults, and checks that every guarantee held. */
@Command(
    name = "demo",
    description = {
      "Kills and pauses the leaders and nodes of a local cluster, and checks the history.",
      "Takes about a minute. Exits with 0 if no guarantee was violated, otherwise with 1."
    })
public final class DemoCommand implements Callable<Integer> {
  @Option(
      names = "--seed",
      paramLabel = "N",
      description =
          "The random seed that selects the targets of the faults. Default: ${DEFAULT-VALUE}.")
  private long seed = 1;

  @Option(
      names = "--break",
      paramLabel = "fence|token|release",
      description =
          "Replace one class with a faulty implementation, to see the checker detect "
              + "it. Requires a source checkout.")
  private @Nullable DemoBugOption broken;

  private final GlobalOptions options;

  public DemoCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws InterruptedException, SQLException {
    Optional<DemoBugOption> seededBug = Optional.ofNullable(broken);
    seededBug.ifPresent(DemoBugOption::requirePresent);
    boolean json = options.output().isJson();
    PrintStream live = json ? options.surroundings().err() : options.surroundings().out();
    try (TemporaryDirectory temporary = new TemporaryDirectory("incumbent-demo-");
        Narrator narrator = new Narrator(live);
        DemoCluster cluster = new DemoCluster(temporary.path(), seededBug, narrator)) {
      Thread cleanup =
          new Thread(() -> runAll(List.of(cluster::close, temporary::close)), "demo-stop");
      Runtime.getRuntime().addShutdownHook(cleanup);
      Demo.Result result = run(new Demo(cluster, narrator), temporary.path());
      Runtime.getRuntime().removeShutdownHook(cleanup);
      narrator.stopReminders();
      options.output().answer(() -> DemoText.table(result), () -> DemoJson.of(result));
      return result.clean() ? ExitCode.DONE : ExitCode.NO;
    }
  }

  /** If the directory has been deleted, reports that as the cause of any failure. */
  private Demo.Result run(Demo demo, Path directory) throws InterruptedException, SQLException {
    try {
      return demo.run(Phases.of(seed));
    } catch (SQLException | RuntimeException e) {
      if (Files.exists(directory)) {
        throw e;
      }
      throw new CommandFailedException(
          ExitCode.FAILED,
          Failure.of(
              FailureCode.UNAVAILABLE,
              "the demo's directory "
                  + directory
                  + " was deleted while it was running. Run the demo again, or choose a "
                  + "location that is not cleaned automatically with TMPDIR=DIR"));
    }
  }

  private static void runAll(List<Runnable> actions) {
    actions.forEach(Runnable::run);
  }
}
