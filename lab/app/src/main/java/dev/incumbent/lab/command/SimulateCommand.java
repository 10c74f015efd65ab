package dev.incumbent.lab.command;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.lab.simulation.SimKind;
import dev.incumbent.lab.simulation.SimRun;
import dev.incumbent.lab.simulation.SimSoak;
import dev.incumbent.output.Output;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code simulate}: runs seeds of the deterministic simulation. */
@Command(
    name = "simulate",
    description = {
      "Runs the protocol code in virtual time, with faults and calls selected by each seed.",
      "Checks the invariants after every event. Exits with 1 if one is violated, or if "
          + "a long soak never triggered some kind of fault."
    })
public final class SimulateCommand implements Callable<Integer> {
  private static final long MAX_SEEDS = 1_000_000_000;
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

  @Option(
      names = "--seeds",
      paramLabel = "N",
      description =
          "The number of seeds to run; with --minutes, the maximum. Default: ${DEFAULT-VALUE}.")
  private long seeds = 1_000;

  @Option(
      names = "--from",
      paramLabel = "S",
      description = "The first seed. Default: ${DEFAULT-VALUE}.")
  private long from = 1;

  @Option(
      names = "--minutes",
      paramLabel = "M",
      description = "Stop after M minutes. Without --seeds, the number of seeds is unlimited.")
  private long minutes;

  @Option(
      names = "--only",
      paramLabel = "KIND",
      description =
          "Run one simulation: steady (candidates stay in their elections) or churn (users call "
              + "the client in any legal order). Default: each seed runs both.")
  private @Nullable String only;

  @Option(
      names = "--trace",
      description = "Print every event of the first seed, instead of running the seeds.")
  private boolean trace;

  private final GlobalOptions options;

  public SimulateCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() {
    require("--seeds", seeds, 1, MAX_SEEDS);
    require("--from", from, 0, Long.MAX_VALUE - MAX_SEEDS);
    require("--minutes", minutes, 0, 100_000);
    if (trace) {
      return printTraces();
    }
    SimSoak soak = new SimSoak(from, minutes > 0 && seeds == 1_000 ? MAX_SEEDS : seeds, kinds());
    long startNanos = System.nanoTime();
    long end = startNanos + TimeUnit.MINUTES.toNanos(minutes);
    boolean more = true;
    while (more && (minutes == 0 || System.nanoTime() - end < 0)) {
      long nextProgressNanos = System.nanoTime() + PROGRESS_NANOS;
      more = soak.run(() -> System.nanoTime() - nextProgressNanos < 0);
      options.output().note(SoakText.progress(soak, System.nanoTime() - startNanos));
    }
    long nanos = System.nanoTime() - startNanos;
    SoakResult result = SoakResult.of(soak, from, nanos);
    Output output = options.output();
    output.answer(() -> SoakText.summary(result), () -> SoakText.json(result));
    return result.clean() ? ExitCode.DONE : ExitCode.NO;
  }

  private List<SimKind> kinds() {
    List<SimKind> kinds =
        Stream.of(SimKind.values())
            .filter(it -> only == null || Output.word(it).equals(only))
            .toList();
    if (kinds.isEmpty()) {
      throw CommandFailedException.badInput(
          "--only '" + only + "' is not a simulation: allowed steady or churn");
    }
    return kinds;
  }

  private int printTraces() {
    List<SimRun> runs = kinds().stream().map(it -> SimSoak.runSeed(it, from, true)).toList();
    options.output().answer(() -> SoakText.traces(runs), () -> SoakText.tracesAsJson(runs));
    return runs.stream().allMatch(it -> it.violation().isEmpty()) ? ExitCode.DONE : ExitCode.NO;
  }

  private static void require(String option, long value, long min, long max) {
    if (value < min || value > max) {
      throw CommandFailedException.badInput(
          option + " '" + value + "' is out of range: allowed " + min + " to " + max);
    }
  }
}
