package dev.incumbent.lab.command;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.dev.TemporaryDirectory;
import dev.incumbent.hosts.Lab;
import dev.incumbent.hosts.LabRegistry;
import dev.incumbent.hosts.LabUnavailableException;
import dev.incumbent.lab.bench.deployment.LabCredentials;
import dev.incumbent.lab.faults.FaultsConfig;
import dev.incumbent.lab.faults.FaultsReport;
import dev.incumbent.lab.faults.FaultsRun;
import dev.incumbent.lab.faults.fault.FaultKinds;
import dev.incumbent.lab.faults.machine.Postgres;
import dev.incumbent.lease.LeaseTimings;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code faults}: real faults on real processes in network namespaces.
 *
 * <p>The seed does not determine how the processes react. The exit code is also 1 for a fault
 * without evidence, and 2 if namespaces cannot be created. With {@code degraded-disk-raft-leader},
 * {@code slow-disks-election} and {@code unreachable-raft-leader}, work must resume before the
 * healing.
 *
 * <p>The history is kept after a failure. On an overloaded machine, a run can fail without a
 * product defect: a fault can lack its evidence, or starved nodes can miss the L-2 bound. The
 * report then shows how long their threads waited for a CPU.
 *
 * <p>It needs the Debian packages {@code iproute2 iptables util-linux perl-base}. Some kinds also
 * need {@code gcc libc6-dev}, {@code libnetfilter-queue-dev} or {@code libfaketime}, and the {@code
 * ledger} election needs {@code postgresql}. Whatever lacks its tools is reported and skipped.
 */
@Command(
    name = "faults",
    description = {
      "Injects real faults into a cluster and its candidates, and checks the history.",
      "Each process runs in its own network namespace, and the seed selects the faults.",
      "Requires root on Linux. Exits with 1 if a guarantee is violated."
    })
public final class FaultsCommand implements Callable<Integer> {
  private static final Duration SHORT_TTL = Duration.ofSeconds(2);

  @Option(
      names = "--seed",
      paramLabel = "N",
      description =
          "The random seed for the order, targets and durations of the faults. Default: "
              + "${DEFAULT-VALUE}.")
  private long seed = 1;

  @Option(
      names = "--minutes",
      paramLabel = "M",
      description = "Inject a mix of faults for M minutes. Default: inject each kind once.")
  private long minutes;

  @Option(
      names = "--kinds",
      split = ",",
      paramLabel = "KIND",
      description = "Inject only these kinds of faults. Use '--kinds list' to list them.")
  private List<String> kinds = List.of();

  @Option(
      names = "--nodes",
      paramLabel = "3|5",
      description = "The number of nodes. Default: ${DEFAULT-VALUE}.")
  private int nodes = 3;

  @Option(
      names = "--default-ttl",
      description =
          "Give the candidates the default TTL instead of 2s. Fewer faults outlast a lease, "
              + "and degraded-disk-raft-leader must end no leadership.")
  private boolean defaultTtl;

  @Option(names = "--tls", description = "Run the cluster and its clients with mutual TLS.")
  private boolean tls;

  @Option(
      names = "--history",
      paramLabel = "FILE",
      description = "Save the recorded history to this file, as one JSON object per line.")
  private @Nullable Path history;

  @Option(
      names = "--break",
      paramLabel = "fence|token|stale-read|recheck|elected-early|idle-majority",
      description =
          "Replace one class with a faulty implementation and inject the faults that "
              + "expose it, to see the checker detect it. Requires a source checkout.")
  private @Nullable SeededBugOption broken;

  @Option(
      names = "--check",
      description = {
        "Only check whether this machine can inject faults. Exits with 0 if it can, "
            + "otherwise with 2.",
        "Lists each kind of fault that would be skipped, with the reason."
      })
  private boolean check;

  @Option(
      names = "--clean",
      description =
          "Only remove the leftovers of earlier runs that were killed together with their "
              + "watchdogs.")
  private boolean clean;

  private final GlobalOptions options;

  public FaultsCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws InterruptedException {
    if (clean) {
      List<String> cleaned = LabRegistry.cleanAll();
      options.output().answer(() -> FaultsText.cleaned(cleaned), () -> FaultsJson.cleaned(cleaned));
      return ExitCode.DONE;
    }
    if (kinds.equals(List.of("list"))) {
      options.output().answer(FaultsText::kinds, FaultsJson::kinds);
      return ExitCode.DONE;
    }
    Optional<SeededBugOption> seededBug = Optional.ofNullable(broken);
    FaultsConfig config = config(seededBug);
    seededBug.ifPresent(SeededBugOption::requirePresent);
    try {
      if (check) {
        return check(config);
      }
      return seededBug.isPresent() || tls ? run(config, seededBug) : run(config);
    } catch (LabUnavailableException e) {
      throw CommandFailedException.badInput("NO LAB: " + e.getMessage());
    }
  }

  private int check(FaultsConfig config) throws LabUnavailableException {
    Lab.requirePossible();
    Map<String, String> missing = new TreeMap<>(FaultKinds.missing(config.kinds()));
    Postgres.missing().ifPresent(reason -> missing.put("the work on PostgreSQL", reason));
    if (!missing.isEmpty()) {
      options.output().answer(() -> FaultsText.skipped(missing), () -> FaultsJson.skipped(missing));
    }
    return ExitCode.DONE;
  }

  private FaultsConfig config(Optional<SeededBugOption> seededBug) {
    require("--minutes", minutes, 0, 100_000);
    if (nodes != 3 && nodes != 5) {
      throw CommandFailedException.badInput("--nodes '" + nodes + "' is invalid: allowed 3 or 5");
    }
    for (String kind : kinds) {
      if (!FaultKinds.names().contains(kind)) {
        throw CommandFailedException.badInput(
            "--kinds '"
                + kind
                + "' is unknown: expected one of "
                + String.join(", ", FaultKinds.names()));
      }
    }
    List<String> defaultKinds = seededBug.map(SeededBugOption::kinds).orElseGet(FaultKinds::names);
    return new FaultsConfig(
        seed,
        minutes,
        kinds.isEmpty() ? defaultKinds : kinds,
        nodes,
        defaultTtl ? LeaseTimings.defaults().ttl() : SHORT_TTL,
        Optional.empty(),
        Optional.empty());
  }

  private int run(FaultsConfig config, Optional<SeededBugOption> seededBug)
      throws LabUnavailableException, InterruptedException {
    try (TemporaryDirectory directory = new TemporaryDirectory("incumbent-faults-files-")) {
      Thread cleanup = new Thread(directory::close, "faults-stop");
      Runtime.getRuntime().addShutdownHook(cleanup);
      FaultsConfig prepared =
          seededBug.map(it -> config.breaking(it.extractTo(directory.path()))).orElse(config);
      if (tls) {
        LabCredentials credentials = LabCredentials.create(directory.path());
        prepared =
            prepared.withTls(new FaultsConfig.Credentials(credentials.node(), credentials.query()));
      }
      int code = run(prepared);
      Runtime.getRuntime().removeShutdownHook(cleanup);
      return code;
    }
  }

  private int run(FaultsConfig config) throws LabUnavailableException, InterruptedException {
    boolean json = options.output().isJson();
    PrintStream live = json ? options.surroundings().err() : options.surroundings().out();
    Path file = history == null ? temporaryFile() : writable(history);
    FaultsReport report = runAndCheck(new FaultsRun(config, new ProgressPrinter(live)), file);
    if (report.clean() && history == null) {
      delete(file);
    }
    options
        .output()
        .answer(() -> FaultsText.summary(report, file), () -> FaultsJson.of(report, file));
    return report.clean() ? ExitCode.DONE : ExitCode.NO;
  }

  /** Reports where the history is if the run itself fails. */
  private FaultsReport runAndCheck(FaultsRun run, Path file)
      throws LabUnavailableException, InterruptedException {
    try {
      return run.run(file);
    } catch (IllegalStateException | UncheckedIOException e) {
      options.output().warn("the run was not checked; its history is in " + file);
      throw e;
    }
  }

  /** Checks the file before any process starts, without changing its contents. */
  private static Path writable(Path file) {
    try {
      Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND).close();
      return file;
    } catch (IOException _) {
      throw CommandFailedException.badInput(
          "cannot write --history '" + file + "': expected a writable file");
    }
  }

  private static Path temporaryFile() {
    try {
      return Files.createTempFile("incumbent-faults-", ".jsonl");
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create a temporary file", e);
    }
  }

  private static void delete(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete " + file, e);
    }
  }

  private static void require(String option, long value, long min, long max) {
    if (value < min || value > max) {
      throw CommandFailedException.badInput(
          option + " '" + value + "' is out of range: allowed " + min + " to " + max);
    }
  }
}
