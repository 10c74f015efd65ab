package dev.incumbent.cli.doctor;

import static dev.incumbent.cli.GlobalOptions.PATIENT_TTL;

import com.google.gson.JsonObject;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.doctor.Finding.Check;
import dev.incumbent.cli.doctor.Finding.Grade;
import dev.incumbent.cli.jobs.JobDatabase;
import dev.incumbent.election.Coordinator;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.output.Output;
import dev.incumbent.threads.internal.Daemon;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code doctor}: prints a line per check of the coordinator and of this host. */
@Command(
    name = "doctor",
    description = {
      "Checks whether the coordinator and this host can hold elections.",
      "It briefly leads the election 'incumbent-doctor', and changes no other.",
      "It also checks the table of queued jobs, if the database of --url has one.",
      "--timeout defaults to 10s."
          + " A check fails if it takes longer than that plus two TTLs plus one minute."
          + " It waits out a rate limit, and repeats a rejected write for up to --timeout.",
      "It compares clocks only if the coordinator reports its time, and sees only its own pauses."
          + " On etcd, ZooKeeper, Consul and Kubernetes, it cannot read durability settings, and"
          + " 'login' also fails if the cluster id cannot be created."
    },
    footer = "Exits with 1 if a check fails. Warnings do not change the exit code.")
public final class DoctorCommand implements Callable<Integer> {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

  /** For the checks that make many calls, such as the races on S3. */
  private static final Duration GRACE = Duration.ofMinutes(1);

  @Option(
      names = "--ttl",
      paramLabel = "D",
      description = "The TTL that your candidates use. Default: 20s, as for 'run'.")
  private Duration ttl = Duration.ofSeconds(20);

  @Mixin private final FenceChecks fence = new FenceChecks();

  @Mixin private final JobDatabase database;

  private final GlobalOptions options;

  public DoctorCommand(GlobalOptions options) {
    this.options = options;
    this.database = new JobDatabase(options);
  }

  @Override
  public Integer call() throws InterruptedException {
    TimingChecks timing = new TimingChecks(LeaseTimings.ofTtl(ttl));
    boolean namesDatabase = database.source().filter(it -> !it.isDefault()).isPresent();
    Duration limit = timeout().plus(ttl.multipliedBy(2)).plus(GRACE);
    Map<Check, Finding> findings = within(limit, found -> check(timing, found));
    boolean isReadable =
        findings.containsKey(Check.READ) && findings.get(Check.READ).grade() == Grade.OK;
    fence.run(options, isReadable, timeout()).forEach(it -> findings.put(it.check(), it));
    if (namesDatabase || isReadable) {
      checkQueue(namesDatabase).ifPresent(it -> findings.put(it.check(), it));
    }
    for (Check check : Check.values()) {
      if (!check.isOptional() || findings.containsKey(check)) {
        print(findings.getOrDefault(check, new Finding(check, Grade.SKIP, "not checked", "")));
      }
    }
    boolean failed = findings.values().stream().anyMatch(it -> it.grade() == Grade.FAIL);
    return failed ? ExitCode.NO : ExitCode.DONE;
  }

  private Optional<Finding> checkQueue(boolean namesDatabase) {
    String remedy =
        "Create the indexes that 'incumbent schema --queue' prints, and grant the application's user SELECT, INSERT, UPDATE and DELETE on the table.";
    try {
      return database
          .checkQueue()
          .map(faults ->
              faults.isEmpty()
                  ? Finding.ok(
                      Check.QUEUE, "incumbent_queue has its indexes, and this user may write it")
                  : Finding.warn(
                      Check.QUEUE, "incumbent_queue: " + String.join("; ", faults), remedy));
    } catch (CompletionException | IllegalArgumentException e) {
      // The other checks report on the coordinator's database.
      String cause = String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage());
      return Optional.of(Finding.fail(Check.QUEUE, cause, "")).filter(_ -> namesDatabase);
    }
  }

  /** Checks that report their findings as they go. */
  interface Checks {
    void run(Consumer<Finding> findings) throws InterruptedException;
  }

  /**
   * Returns the findings. If the checks do not end in time, the first one without a result fails.
   */
  static Map<Check, Finding> within(Duration limit, Checks checks) throws InterruptedException {
    Map<Check, Finding> findings = new ConcurrentHashMap<>();
    FutureTask<Boolean> task =
        new FutureTask<>(() -> {
          checks.run(finding -> findings.put(finding.check(), finding));
          return true;
        });
    Daemon.thread("incumbent-doctor", task).start();
    try {
      var _ = task.get(limit.toMillis(), TimeUnit.MILLISECONDS);
      return findings;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException known
          ? known
          : new CompletionException(e.getCause());
    } catch (TimeoutException _) {
      Map<Check, Finding> partial = new HashMap<>(findings);
      String detail = "the check did not end within " + limit.toSeconds() + " s";
      Stream.of(Check.values())
          .filter(it -> !it.isOptional() && !partial.containsKey(it))
          .findFirst()
          .ifPresent(it -> partial.put(it, Finding.fail(it, detail, "Check the server's log.")));
      return partial;
    } finally {
      task.cancel(true);
    }
  }

  private Duration timeout() {
    return options.givenTimeout().orElse(DEFAULT_TIMEOUT);
  }

  private void check(TimingChecks timing, Consumer<Finding> findings) throws InterruptedException {
    Duration timeout = timeout();
    boolean cluster = options.isBuiltInCluster();
    // A slow link to a store must be measured, not cut off.
    LeaseTimings timings = cluster ? timing.timings() : LeaseTimings.ofTtl(PATIENT_TTL);
    try (Coordinator coordinator = options.connect(Optional.of(timeout), timings)) {
      HostSampler sampler = HostSampler.start();
      CoordinatorChecks checks = new CoordinatorChecks(coordinator, timing, timeout, findings);
      if (cluster) {
        checks.checkCluster();
        checks.checkOneCluster(options.coordinatorUri());
      } else {
        checks.checkStore(options.coordinator().toString());
      }
      Duration least = coordinator.capabilities().smallestLease();
      if (ttl.compareTo(least) < 0) {
        findings.accept(
            Finding.fail(
                Check.ROUND_TRIP,
                "this coordinator rejects a TTL of " + ttl.toMillis() + " ms",
                "Use a TTL of at least " + least.toMillis() + " ms."));
      }
      HostSampler.Measured host = sampler.stop();
      findings.accept(timing.pauses(host.longestPause(), host.watched()));
      findings.accept(timing.clock(host.clockJump(), checks.clockAhead()));
    }
  }

  private void print(Finding found) {
    Output output = options.output();
    Finding finding =
        new Finding(found.check(), found.grade(), output.redact(found.detail()), found.remedy());
    JsonObject object = new JsonObject();
    object.addProperty("check", Output.word(finding.check()));
    object.addProperty("result", Output.word(finding.grade()));
    object.addProperty("detail", finding.detail());
    object.addProperty("remedy", finding.remedy());
    output.answer(finding::text, () -> object);
  }
}
