package dev.incumbent.lab.faults;

import dev.incumbent.history.Checker;
import dev.incumbent.history.History;
import dev.incumbent.history.HistoryEvent;
import dev.incumbent.hosts.Lab;
import dev.incumbent.hosts.LabUnavailableException;
import dev.incumbent.lab.faults.fault.Fault;
import dev.incumbent.lab.faults.fault.FaultKinds;
import dev.incumbent.lab.faults.machine.Postgres;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One run: a lab, a cluster and candidates on it, faults drawn from a seed one after the other,
 * each healed and required to be got over; then the end in good order, final reads, and the
 * judgement.
 *
 * <p>Threads: for use by one.
 */
public final class FaultsRun {
  private static final Duration LEAST_HOLD = Duration.ofSeconds(4);
  private static final int MORE_HOLD_MILLIS = 2_500;
  private static final Duration LEAST_EACH = Duration.ofSeconds(10);
  private static final Duration DRAIN = Duration.ofSeconds(30);

  /** Fewer uses of registers tell nothing of how they overlap. */
  private static final int TELLING_USES = 200;

  private static final double LEAST_OVERLAP = 1;

  private final FaultsConfig config;
  private final SortedMap<String, String> skipped;
  private final Random random;
  private final Consumer<String> narrator;
  private final List<FaultsReport.Happened> happened = new ArrayList<>();

  public FaultsRun(FaultsConfig config, Consumer<String> narrator) {
    this.config = config;
    this.skipped = FaultKinds.missing(config.kinds());
    this.random = new Random(config.seed());
    this.narrator = narrator;
  }

  /**
   * Runs.
   *
   * @param history the file that the history is written to
   * @throws LabUnavailableException if this machine cannot make a lab
   */
  public FaultsReport run(Path history) throws LabUnavailableException, InterruptedException {
    long begun = System.nanoTime();
    if (!skipped.isEmpty() && skipped.keySet().containsAll(config.kinds())) {
      throw new LabUnavailableException(skipped.toString());
    }
    skipped.forEach((kind, why) -> narrator.accept("SKIPPED " + kind + ": " + why));
    Postgres.missing().ifPresent(why -> narrator.accept("WITHOUT POSTGRESQL: " + why));
    try (RunRecorder recorder = new RunRecorder(history);
        Lab lab = Lab.open()) {
      Thread closer = new Thread(lab::close, "incumbent-faults-stop");
      Runtime.getRuntime().addShutdownHook(closer);
      LabCluster cluster = new LabCluster(lab.registry().folder(), recorder);
      narrator.accept(
          config.nodes() + " nodes, 3 candidates, 2 that are `run`, a witness: starting");
      cluster.open(lab, config, ProcessClassPaths.of(JavaCommand.ofThisProcess(), config.broken()));
      new Recovery(recorder, config.ttl()).awaitBeginning();
      cluster.awaitCommand();
      recorder.add(
          new HistoryEvent.Disturbed("the beginning", List.of("*"), begun, System.nanoTime()));
      disturb(cluster, recorder, begun);
      drain(cluster, recorder);
      requireOverlap(recorder);
      Runtime.getRuntime().removeShutdownHook(closer);
      return report(recorder.events(), Duration.ofNanos(System.nanoTime() - begun));
    }
  }

  private void disturb(LabCluster cluster, RunRecorder recorder, long begun)
      throws InterruptedException {
    long end = begun + TimeUnit.MINUTES.toNanos(config.minutes());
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
        disturb(cluster, recorder, compatible(together));
      }
      mixed = true;
    } while (System.nanoTime() < end);
  }

  /** At most one of each layer. */
  private static List<String> compatible(List<String> kinds) {
    List<Fault.Layer> layers =
        kinds.stream().map(k -> FaultKinds.of(k).layer()).distinct().toList();
    boolean clash = layers.size() < kinds.size() || layers.contains(Fault.Layer.ALONE);
    return clash ? kinds.subList(0, 1) : kinds;
  }

  private void disturb(LabCluster cluster, RunRecorder recorder, List<String> kinds)
      throws InterruptedException {
    long begun = System.nanoTime();
    TreeMap<Fault.Layer, Under> injected = new TreeMap<>(Comparator.comparingInt(Enum::ordinal));
    for (String kind : kinds) {
      Fault fault = FaultKinds.of(kind);
      Under under = new Under(kind, fault.inject(cluster, random));
      narrator.accept(kind + ": " + under.fault().target());
      injected.put(fault.layer(), under);
    }
    Thread.sleep(LEAST_HOLD.toMillis() + random.nextInt(MORE_HOLD_MILLIS));
    List<String> evidence = new ArrayList<>();
    for (Under under : injected.values()) {
      evidence.add(under.fault().heal());
    }
    long back = awaitRecovery(cluster, recorder, injected.values(), begun);
    int i = 0;
    for (Under under : injected.values()) {
      record(recorder, under, evidence.get(i++), back);
    }
    long left = LEAST_EACH.toNanos() - (System.nanoTime() - begun);
    TimeUnit.NANOSECONDS.sleep(Math.max(0, left));
  }

  private long awaitRecovery(
      LabCluster cluster, RunRecorder recorder, Collection<Under> faults, long begun)
      throws InterruptedException {
    Map<String, List<String>> costs = new TreeMap<>();
    faults.forEach(f -> costs.put(f.kind() + " of " + f.fault().target(), f.fault().whose()));
    long healed = System.nanoTime();
    long waited = cluster.nodesWaitedNanos();
    long back = new Recovery(recorder, config.ttl()).awaitAfter(costs, begun);
    if (back < 0) {
      tellStarvation(cluster.nodesWaitedNanos() - waited, System.nanoTime() - healed);
    }
    return back;
  }

  /** Helps to tell a machine that has no time for the nodes from nodes that find no leader. */
  private void tellStarvation(long waitedNanos, long elapsedNanos) {
    narrator.accept(
        String.format(
            Locale.ROOT,
            "  no write for %.1f s, in which the nodes' threads waited %.1f s for a CPU",
            elapsedNanos / 1e9,
            waitedNanos / 1e9));
  }

  private record Under(String kind, Fault.Injected fault) {}

  private void record(RunRecorder recorder, Under under, String evidence, long back) {
    String target = under.fault().target();
    recorder.add(new HistoryEvent.Fault(under.kind(), target, evidence));
    happened.add(new FaultsReport.Happened(under.kind(), target, evidence, back));
    narrator.accept(
        "  "
            + (evidence.isEmpty() ? "NO EVIDENCE of " + under.kind() : evidence)
            + (back < 0 ? "; NO WRITE since" : "; writes again after " + back + " ms"));
  }

  private void drain(LabCluster cluster, RunRecorder recorder) throws InterruptedException {
    narrator.accept("draining");
    recorder.add(
        new HistoryEvent.Disturbed("the end", List.of("*"), System.nanoTime(), Long.MAX_VALUE));
    cluster.candidates().forEach(c -> c.process().say("end"));
    cluster.runners().forEach(r -> r.process().signal("TERM"));
    for (LabProcess candidate : cluster.clients()) {
      if (!candidate.process().awaitEnd(DRAIN)) {
        throw new IllegalStateException(candidate + " did not end when asked to");
      }
    }
    cluster.recordCommands();
    cluster.witness().process().say("drain");
    if (!recorder.awaitDrained(DRAIN.toNanos())) {
      throw new IllegalStateException("the storage cannot be read in the end");
    }
    if (!recorder.awaitLastWords(DRAIN.toNanos())) {
      throw new IllegalStateException("processes that have ended still tell something");
    }
  }

  /** What was used by one at a time shows nothing: a run like that must not pass. */
  private void requireOverlap(RunRecorder recorder) {
    List<HistoryEvent.RegisterUse> uses =
        new History(recorder.events()).all(HistoryEvent.RegisterUse.class);
    double overlap = RegisterOverlap.of(uses);
    narrator.accept(
        String.format(
            Locale.ROOT, "during a use of a register there were %.1f others of it", overlap));
    if (uses.size() >= TELLING_USES && overlap < LEAST_OVERLAP) {
      recorder.add(new HistoryEvent.Fault("concurrency", "the registers", ""));
    }
  }

  private FaultsReport report(List<HistoryEvent> events, Duration lasted) {
    narrator.accept("judging " + events.size() + " recorded events");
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
    long uses = history.all(HistoryEvent.RegisterUse.class).size();
    FaultsReport.Commands commands = FaultsReport.Commands.of(history);
    return new FaultsReport(
        config, happened, skipped, outcomes, reads, uses, commands, lasted, Checker.judge(history));
  }
}
