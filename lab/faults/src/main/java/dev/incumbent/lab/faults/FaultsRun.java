package dev.incumbent.lab.faults;

import dev.incumbent.history.Checker;
import dev.incumbent.history.History;
import dev.incumbent.history.HistoryEvent;
import dev.incumbent.history.ProgressRule;
import dev.incumbent.hosts.Lab;
import dev.incumbent.hosts.LabUnavailableException;
import dev.incumbent.lab.faults.fault.Fault;
import dev.incumbent.lab.faults.fault.FaultKinds;
import dev.incumbent.lab.faults.machine.Postgres;
import dev.incumbent.lease.LeaseTimings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One fault run. It starts a cluster and candidates in a lab, and injects a seeded sequence of
 * faults. It heals each fault and requires the system to recover, or to work before then if the
 * fault has a {@link Fault.Tolerance}. It then shuts down cleanly, reads the stores' final state,
 * and checks the history.
 *
 * <p>Not thread-safe.
 */
public final class FaultsRun {
  private static final Duration MIN_FAULT_DURATION = Duration.ofSeconds(4);
  private static final int FAULT_JITTER_MILLIS = 2_500;
  private static final Duration MIN_ROUND_DURATION = Duration.ofSeconds(10);
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(30);

  /** With fewer register operations, their overlap is not a meaningful statistic. */
  private static final int MIN_OPERATIONS_FOR_OVERLAP = 200;

  private static final double MIN_OVERLAP = 1;

  private final FaultsConfig config;
  private final SortedMap<String, String> skipped;
  private final Random random;
  private final Consumer<String> progress;
  private final List<FaultsReport.Happened> happened = new ArrayList<>();

  public FaultsRun(FaultsConfig config, Consumer<String> progress) {
    this.config = config;
    this.skipped = FaultKinds.missing(config.kinds());
    this.random = new Random(config.seed());
    this.progress = progress;
  }

  /**
   * Performs the run.
   *
   * @param history the file that the history is written to
   * @throws LabUnavailableException if this machine does not support labs
   */
  public FaultsReport run(Path history) throws LabUnavailableException, InterruptedException {
    long startNanos = System.nanoTime();
    if (!skipped.isEmpty() && skipped.keySet().containsAll(config.kinds())) {
      throw new LabUnavailableException(skipped.toString());
    }
    skipped.forEach((kind, why) -> progress.accept("SKIPPED " + kind + ": " + why));
    Postgres.missing().ifPresent(why -> progress.accept("WITHOUT POSTGRESQL: " + why));
    try (RunRecorder recorder = new RunRecorder(history);
        Lab lab = Lab.open()) {
      Thread closer = new Thread(lab::close, "incumbent-faults-stop");
      Runtime.getRuntime().addShutdownHook(closer);
      LabCluster cluster = new LabCluster(lab.registry().folder(), recorder);
      progress.accept(
          config.nodes() + " nodes, 3 candidates, 2 that are `run`, a witness: starting");
      cluster.open(lab, config, ProcessClassPaths.of(JavaCommand.ofThisProcess(), config.broken()));
      new Recovery(recorder, config.ttl()).awaitFirstWrite();
      cluster.awaitCommand();
      recorder.add(
          new HistoryEvent.Disturbed("the beginning", List.of("*"), startNanos, System.nanoTime()));
      injectFaults(cluster, recorder, startNanos);
      drain(cluster, recorder);
      requireOverlap(recorder);
      Runtime.getRuntime().removeShutdownHook(closer);
      return report(recorder.events(), Duration.ofNanos(System.nanoTime() - startNanos));
    }
  }

  private void injectFaults(LabCluster cluster, RunRecorder recorder, long startNanos)
      throws InterruptedException {
    long end = startNanos + TimeUnit.MINUTES.toNanos(config.minutes());
    boolean mixed = false;
    do {
      List<String> kinds = new ArrayList<>(config.kinds());
      kinds.removeAll(skipped.keySet());
      Collections.shuffle(kinds, random);
      for (int i = 0; i < kinds.size() && (!mixed || System.nanoTime() < end); i++) {
        List<String> together = new ArrayList<>(List.of(kinds.get(i)));
        if (mixed && random.nextBoolean()) {
          together.add(kinds.get(random.nextInt(kinds.size())));
        }
        injectFaults(cluster, recorder, compatible(together));
      }
      mixed = true;
    } while (System.nanoTime() < end);
  }

  /** Keeps only the first kind if the kinds share a layer, or if one must run alone. */
  private static List<String> compatible(List<String> kinds) {
    List<Fault.Layer> layers =
        kinds.stream().map(k -> FaultKinds.of(k).layer()).distinct().toList();
    boolean conflict = layers.size() < kinds.size() || layers.contains(Fault.Layer.ALONE);
    return conflict ? kinds.subList(0, 1) : kinds;
  }

  private void injectFaults(LabCluster cluster, RunRecorder recorder, List<String> kinds)
      throws InterruptedException {
    Recovery recovery = new Recovery(recorder, config.ttl());
    Optional<Fault.Tolerance> tolerance = FaultKinds.of(kinds.getFirst()).tolerance();
    if (tolerance.isPresent()) {
      recovery.awaitSettled();
    }
    long startNanos = System.nanoTime();
    TreeMap<Fault.Layer, ActiveFault> injected =
        new TreeMap<>(Comparator.comparingInt(Enum::ordinal));
    for (String kind : kinds) {
      Fault fault = FaultKinds.of(kind);
      ActiveFault active = new ActiveFault(kind, fault.inject(cluster, random));
      progress.accept(kind + ": " + active.fault().target());
      injected.put(fault.layer(), active);
    }
    if (tolerance.isPresent()) {
      reportGaps(
          recorder,
          recovery.sustain(kinds.getFirst(), tolerance.get(), cluster.workingElections()));
    } else {
      Thread.sleep(MIN_FAULT_DURATION.toMillis() + random.nextInt(FAULT_JITTER_MILLIS));
    }
    List<String> evidence = new ArrayList<>();
    for (ActiveFault active : injected.values()) {
      evidence.add(active.fault().heal());
    }
    long recoveryMillis = awaitRecovery(cluster, recorder, injected.values(), startNanos);
    int i = 0;
    for (ActiveFault active : injected.values()) {
      record(recorder, active, evidence.get(i++), recoveryMillis);
    }
    long remainingNanos = MIN_ROUND_DURATION.toNanos() - (System.nanoTime() - startNanos);
    TimeUnit.NANOSECONDS.sleep(Math.max(0, remainingNanos));
  }

  private void reportGaps(RunRecorder recorder, HistoryEvent.Sustained fault) {
    History history = new History(recorder.events());
    List<String> gaps = new ArrayList<>();
    for (String election : fault.elections()) {
      long nanos =
          ProgressRule.longestGapNanos(history, election, fault.fromNanos(), fault.toNanos());
      gaps.add(election + " " + nanos / 1_000_000 + " ms");
    }
    progress.accept("  longest time without work: " + String.join(", ", gaps));
  }

  private long awaitRecovery(
      LabCluster cluster, RunRecorder recorder, Collection<ActiveFault> faults, long startNanos)
      throws InterruptedException {
    Map<String, List<String>> affected = new TreeMap<>();
    faults.forEach(
        f -> affected.put(f.kind() + " of " + f.fault().target(), f.fault().affectedCandidates()));
    long healed = System.nanoTime();
    long waited = cluster.nodesWaitedNanos();
    long recoveryMillis =
        new Recovery(recorder, config.ttl())
            .awaitAfter(affected, remainingLeases(cluster), startNanos);
    if (recoveryMillis < 0) {
      reportStarvation(cluster.nodesWaitedNanos() - waited, System.nanoTime() - healed);
    }
    return recoveryMillis;
  }

  /** A lease is shortest just before its renewal, and {@code run} stops a grace period early. */
  private Map<String, Long> remainingLeases(LabCluster cluster) {
    LeaseTimings timings = LeaseTimings.ofTtl(config.ttl());
    long nanos = timings.deadlineNanos(-timings.renewal().toNanos());
    Map<String, Long> remaining = new TreeMap<>();
    cluster.candidates().forEach(it -> remaining.put(it.toString(), nanos));
    cluster
        .runners()
        .forEach(it -> remaining.put(it.toString(), nanos - RunCandidates.GRACE.toNanos()));
    return remaining;
  }

  /** Helps to distinguish an overloaded machine from nodes that cannot elect a leader. */
  private void reportStarvation(long waitedNanos, long elapsedNanos) {
    progress.accept(
        String.format(
            Locale.ROOT,
            "  no write for %.1f s, in which the nodes' threads waited %.1f s for a CPU",
            elapsedNanos / 1e9,
            waitedNanos / 1e9));
  }

  private record ActiveFault(String kind, Fault.Injected fault) {}

  private void record(
      RunRecorder recorder, ActiveFault active, String evidence, long recoveryMillis) {
    String target = active.fault().target();
    recorder.add(new HistoryEvent.Fault(active.kind(), target, evidence));
    happened.add(new FaultsReport.Happened(active.kind(), target, evidence, recoveryMillis));
    progress.accept(
        "  "
            + (evidence.isEmpty() ? "NO EVIDENCE of " + active.kind() : evidence)
            + (recoveryMillis < 0
                ? "; NO WRITE since"
                : "; writes again after " + recoveryMillis + " ms"));
  }

  private void drain(LabCluster cluster, RunRecorder recorder) throws InterruptedException {
    progress.accept("draining");
    recorder.add(
        new HistoryEvent.Disturbed("the end", List.of("*"), System.nanoTime(), Long.MAX_VALUE));
    cluster.candidates().forEach(c -> c.process().say("end"));
    cluster.runners().forEach(r -> r.process().signal("TERM"));
    for (LabProcess candidate : cluster.clients()) {
      if (!candidate.process().awaitEnd(DRAIN_TIMEOUT)) {
        throw new IllegalStateException(candidate + " did not end when asked to");
      }
    }
    cluster.recordCommands();
    cluster.witness().process().say("drain");
    if (!recorder.awaitDrained(DRAIN_TIMEOUT.toNanos())) {
      throw new IllegalStateException("the storage cannot be read in the end");
    }
    if (!recorder.awaitFinalOutput(DRAIN_TIMEOUT.toNanos())) {
      throw new IllegalStateException("processes that have ended still tell something");
    }
  }

  /** Fails a run whose register operations barely overlap, because it proves nothing. */
  private void requireOverlap(RunRecorder recorder) {
    List<HistoryEvent.RegisterUse> operations =
        new History(recorder.events()).all(HistoryEvent.RegisterUse.class);
    double overlap = RegisterOverlap.of(operations);
    progress.accept(
        String.format(
            Locale.ROOT, "during a use of a register there were %.1f others of it", overlap));
    if (operations.size() >= MIN_OPERATIONS_FOR_OVERLAP && overlap < MIN_OVERLAP) {
      recorder.add(new HistoryEvent.Fault("concurrency", "the registers", ""));
    }
  }

  private FaultsReport report(List<HistoryEvent> events, Duration duration) {
    progress.accept("judging " + events.size() + " recorded events");
    History history = new History(events);
    TreeMap<String, Long> outcomes = new TreeMap<>();
    for (HistoryEvent.Write write : history.all(HistoryEvent.Write.class)) {
      String outcome = write.storage() + " " + write.outcome().name().toLowerCase(Locale.ROOT);
      outcomes.merge(outcome, 1L, Long::sum);
    }
    long reads =
        history.all(HistoryEvent.Read.class).stream()
            .filter(HistoryEvent.Read::linearizable)
            .count();
    long operations = history.all(HistoryEvent.RegisterUse.class).size();
    FaultsReport.Commands commands = FaultsReport.Commands.of(history);
    return new FaultsReport(
        config,
        happened,
        skipped,
        outcomes,
        reads,
        operations,
        commands,
        duration,
        Checker.judge(history));
  }
}
