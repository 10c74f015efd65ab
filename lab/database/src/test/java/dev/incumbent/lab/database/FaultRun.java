package dev.incumbent.lab.database;

import dev.incumbent.lab.database.Fault.Repair;
import dev.incumbent.lab.database.Ledger.Entry;
import dev.incumbent.lab.database.Monitor.Report;
import dev.incumbent.lab.database.Monitor.Sample;
import dev.incumbent.lab.database.Plan.Step;
import dev.incumbent.lab.database.QueueLedger.Write;
import dev.incumbent.testing.Await;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Applies faults to a deployment, checks the rules after each, and prints the recovery times. */
final class FaultRun {
  /** Backoffs double while a fault lasts, so a step also gets its own duration. */
  private static final Duration RECOVER_WITHIN = Duration.ofMinutes(2);

  /** With shared renewals, the service's record must be quiescent within this time. */
  private static final int QUIESCENT_SECONDS = 120;

  /** A held record that is unchanged for this long is quiescent. */
  private static final int UNCHANGED_SECONDS = 8;

  /** Gaps are compared in this unit, so that the first of the ordinary ones counts. */
  private static final long GAP_UNIT_MILLIS = 4_000;

  private static final Map<String, String> KINDS =
      new TreeMap<>(
          Map.of(
              "service",
              Shop.SERVICE,
              "shards",
              Shop.GROUP,
              "transactional job",
              Shop.TRANSACTIONAL_JOB,
              "plain job",
              Shop.PLAIN_JOB));

  private final Deployment deployment;
  private final Monitor monitor;
  private final List<Sample> samples = new ArrayList<>();
  private final Set<String> violations = new LinkedHashSet<>();
  private Ledger ledger = Ledger.EMPTY;
  private boolean commitsWereLost;

  /** Starts the deployment, and waits until all its work runs. */
  FaultRun(Deployment deployment) throws Exception {
    this.deployment = deployment;
    this.monitor = deployment.monitor;
    print(deployment.setup + ", with logs in " + deployment.directory.toAbsolutePath());
    deployment.start();
    awaitRecovery(RECOVER_WITHIN);
  }

  Set<String> violations() {
    return violations;
  }

  void apply(Step step, Random random) throws Exception {
    deployment.database.replicate();
    if (Deployment.SHARES_RENEWALS && !deployment.setup.hasCluster()) {
      awaitQuiescence(step);
    }
    print(step.toString());
    samples.clear();
    int earlierCommits = monitor.committed().size();
    int earlierWrites = monitor.queued().size();
    long startMillis = System.currentTimeMillis();
    Deque<Repair> repairs = new ArrayDeque<>();
    for (Fault fault : step.faults()) {
      repairs.push(fault.inject(deployment, random));
    }
    long endMillis = System.currentTimeMillis() + step.duration().toMillis();
    while (System.currentTimeMillis() < endMillis) {
      observe();
    }
    for (Repair repair : repairs) {
      repair.run();
    }
    long repairedMillis = System.currentTimeMillis();
    boolean losesCommits = step.faults().stream().anyMatch(Fault::losesCommits);
    commitsWereLost |= losesCommits;
    awaitRecovery(RECOVER_WITHIN.plus(step.duration()));

    List<Entry> durable =
        monitor.committed().stream()
            .skip(earlierCommits)
            .filter(it -> !losesCommits || it.atMillis() > repairedMillis)
            .toList();
    ledger = ledger.reread(deployment.database);
    record(Checker.tokens(ledger.entries()));
    record(Checker.durability(durable, ledger.entries()));
    Shop.JOBS.forEach(job -> record(Checker.instants(job, ledger)));
    List<Write> acknowledged =
        monitor.queued().stream()
            .skip(earlierWrites)
            .filter(it -> !losesCommits || it.atMillis() > repairedMillis)
            .toList();
    QueueLedger queue =
        awaitQueue(
            RECOVER_WITHIN.plus(step.duration()), it -> QueueChecker.overdue(it, repairedMillis));
    record(Checker.durability(acknowledged, queue.writes()));
    printTimes(startMillis, repairedMillis);
  }

  /** Checks snapshots of the queue until one has no leftovers, and returns the last. */
  private QueueLedger awaitQueue(Duration limit, Function<QueueLedger, List<String>> leftovers)
      throws Exception {
    long deadline = System.currentTimeMillis() + limit.toMillis();
    while (true) {
      QueueLedger queue = QueueLedger.read(deployment.database);
      record(QueueChecker.runs(queue));
      List<String> found = leftovers.apply(queue);
      if (found.isEmpty() || observe().atMillis() > deadline) {
        record(found);
        return queue;
      }
    }
  }

  /** Stops the orders, and waits until the queue has run them all. */
  void drainQueue() throws Exception {
    deployment.replicas.forEach(it -> it.process().say("close"));
    Await.until(
        "the last orders have returned",
        () -> deployment.replicas.stream().allMatch(it -> monitor.hasClosed(it.process().name())));
    QueueLedger queue =
        awaitQueue(RECOVER_WITHIN, it -> QueueChecker.leftovers(it, System.currentTimeMillis()));
    Map<String, Integer> counts = new TreeMap<>();
    for (Write write : queue.writes()) {
      counts.merge(write.job() + (write.effect() ? " runs" : " calls"), 1, Integer::sum);
    }
    print("the queue has " + counts);
  }

  /** Makes sure that the fault meets a record that only heartbeats renew. */
  private void awaitQuiescence(Step step) throws Exception {
    String sql = "SELECT version FROM incumbent_election WHERE holder <> '' AND election = '%s'";
    List<String> last = List.of();
    int unchanged = 0;
    for (int i = 0; i < QUIESCENT_SECONDS; i++) {
      observe();
      List<String> version = deployment.database.query(sql.formatted(Shop.SERVICE));
      unchanged = !version.isEmpty() && version.equals(last) ? unchanged + 1 : 0;
      last = version;
      if (unchanged >= UNCHANGED_SECONDS) {
        print("  the service's record is quiescent after " + i + " s");
        return;
      }
    }
    record(List.of("renewals are not shared before " + step));
  }

  /** Waits until all work has run again, with no problem reported in the meantime. */
  private void awaitRecovery(Duration limit) throws Exception {
    long healthySince = System.currentTimeMillis();
    long deadline = healthySince + limit.toMillis();
    while (true) {
      Sample sample = observe();
      List<String> leftovers = Checker.leftovers(sample, commitsWereLost);
      if (!leftovers.isEmpty()) {
        healthySince = sample.atMillis();
      }
      long recently = sample.atMillis() - 2 * Shop.JOB_PERIOD_MILLIS;
      if (stalled(Math.max(healthySince, recently)).isEmpty()) {
        return;
      }
      if (sample.atMillis() > deadline) {
        record(stalled(recently));
        record(leftovers);
        deployment.dumpThreads();
        observe();
        throw new AssertionError("no recovery in " + limit.toSeconds() + " s: " + violations);
      }
    }
  }

  private List<String> stalled(long sinceMillis) {
    return Stream.concat(
            Checker.progress(monitor.committed(), sinceMillis).stream(),
            QueueChecker.progress(monitor.queued(), sinceMillis).stream())
        .toList();
  }

  private Sample observe() throws Exception {
    Thread.sleep(1_000);
    deployment.requireNoExit();
    Sample sample = monitor.sample();
    samples.add(sample);
    Files.writeString(
        deployment.directory.resolve("reports.log"),
        Instant.ofEpochMilli(sample.atMillis()) + " " + sample.reports() + "\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
    record(Checker.silence(monitor.committed(), samples));
    return sample;
  }

  private void record(List<String> found) {
    for (String violation : found) {
      if (violations.add(violation)) {
        print("  VIOLATION " + violation);
      }
    }
  }

  private void printTimes(long startMillis, long repairedMillis) {
    StringJoiner times = new StringJoiner(", ");
    KINDS.forEach((kind, prefix) -> {
      long resumed =
          Shop.WORK.stream()
              .filter(it -> it.startsWith(prefix))
              .mapToLong(it -> resumedAt(it, repairedMillis))
              .max()
              .orElseThrow();
      times.add(kind + " " + Math.round((resumed - repairedMillis) / 1e3) + " s");
    });
    print(
        "  repaired after %d s; resumed: %s; load %.0f; reported %s"
            .formatted(
                (repairedMillis - startMillis) / 1_000,
                times,
                ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage(),
                samples.stream()
                    .flatMap(it -> it.reports().stream())
                    .map(Report::problem)
                    .distinct()
                    .toList()));
  }

  /** The end of the longest gap between successful calls that lasted beyond the repair. */
  private long resumedAt(String work, long repairedMillis) {
    List<Long> calls =
        monitor.committed().stream()
            .filter(it -> it.work().equals(work))
            .map(Entry::atMillis)
            .toList();
    return IntStream.range(1, calls.size())
        .boxed()
        .filter(i -> calls.get(i) >= repairedMillis)
        .max(Comparator.comparingLong(i -> (calls.get(i) - calls.get(i - 1)) / GAP_UNIT_MILLIS))
        .map(calls::get)
        .orElseThrow();
  }

  private static void print(String line) {
    System.out.println(Instant.now().truncatedTo(ChronoUnit.SECONDS) + " " + line);
  }
}
