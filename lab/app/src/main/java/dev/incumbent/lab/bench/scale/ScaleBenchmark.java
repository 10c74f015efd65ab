package dev.incumbent.lab.bench.scale;

import dev.incumbent.election.Revocation;
import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.BenchProcesses;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.deployment.IncumbentSystem;
import dev.incumbent.lab.bench.deployment.WorkerProgram;
import dev.incumbent.lab.bench.driver.Workload;
import dev.incumbent.lab.bench.servers.ServerFootprint;
import dev.incumbent.lab.bench.throughput.OperationRate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Holds a growing number of elections on one cluster. At each step, measures the largest server's
 * memory, and the rate at which one more election is acquired and released.
 *
 * <p>{@code scale} reports resident memory (VmRSS), with 1 GiB of heap and G1 for every JVM.
 * Incumbent holds 5,000 elections per session, {@code AFTER_LEASE}. {@code mass-…} and {@code
 * scale} have a limit of 150 s per 100,000 elections.
 *
 * <p>A held election takes 391 bytes of state.
 *
 * @param elections the number that one process holds at the last step
 */
public record ScaleBenchmark(int elections) implements Workload {
  /** {@link #LIMIT} is allowed for each this many elections. */
  private static final int ELECTIONS_PER_LIMIT = 100_000;

  private static final Duration LIMIT = Duration.ofSeconds(150);
  private static final int FIRST_STEP = 1_000;
  private static final int STEP_FACTOR = 10;
  private static final String HELD = "held";
  private static final String UNIT = "elections";
  private static final OperationRate CYCLE = new OperationRate("cycle", 1);
  private static final int CYCLES = 3;

  /** Warms up the code, so that the first sample is not slower than the later ones. */
  private static final int WARM_CYCLES = 5;

  private static final long POLL_MILLIS = 20;

  @Override
  public ComparedSystem incumbent() {
    return new IncumbentSystem(Revocation.ON_SUSPICION, serverJvmOptions());
  }

  /**
   * Uses G1, because the serial collector of the other processes pauses such a full server for a
   * second.
   */
  @Override
  public List<String> serverJvmOptions() {
    return List.of("-Xmx1g", "-XX:-UseSerialGC", "-XX:+UseG1GC");
  }

  /** The numbers of held elections at which it measures, from none to all. */
  List<Integer> steps() {
    List<Integer> steps = new ArrayList<>(List.of(0));
    for (int step = FIRST_STEP; step < elections; step *= STEP_FACTOR) {
      steps.add(step);
    }
    steps.add(elections);
    return steps;
  }

  /** The memory with that many elections held, if it was measured. */
  Optional<Figure> memory(Figure measured, int held) {
    return held == elections
        ? Optional.of(measured)
        : Optional.ofNullable(measured.beside().get(memoryLabel(held)));
  }

  /** The cycle rate with that many elections held, if it was measured. */
  Optional<Figure> cycles(Figure measured, int held) {
    return Optional.ofNullable(measured.beside().get(cyclesLabel(held)));
  }

  private static String memoryLabel(int held) {
    return String.format(Locale.ROOT, "memory, %,d held", held);
  }

  private static String cyclesLabel(int held) {
    return String.format(Locale.ROOT, "cycles, %,d held", held);
  }

  @Override
  public long estimateMillis(ComparedSystem system, int runs) {
    long sampleMillis = SETTLE_MILLIS + CYCLES * OperationRate.RUN_MILLIS;
    long holdMillis = elections / 4;
    return WARM_CYCLES * OperationRate.RUN_MILLIS
        + holdMillis
        + (steps().size() - 1 + runs) * sampleMillis;
  }

  @Override
  public void run(Deployment deployment, int times, Figure measured) throws InterruptedException {
    if (times == 0) {
      return;
    }
    CYCLE.run(deployment, WARM_CYCLES, Figure.in("uncounted"));
    int held = 0;
    double totalSeconds = 0;
    for (int step : steps()) {
      Optional<Double> seconds = step == 0 ? Optional.of(0.0) : hold(deployment, step - held, step);
      if (seconds.isEmpty()) {
        recordHeld(measured, times, held);
        return;
      }
      totalSeconds += seconds.get();
      held = step;
      if (held < elections) {
        sample(deployment, held, measured.beside(memoryLabel(held), measured.unit()), measured);
      }
    }
    measured.beside("until all are held", "s").add(totalSeconds);
    recordHeld(measured, times, held);
    for (int i = 0; i < times; i++) {
      sample(deployment, held, measured, measured);
    }
  }

  /**
   * Records for each run how many elections were held in the end, and a timeout if that is not all.
   */
  private void recordHeld(Figure measured, int times, int held) {
    for (int i = 0; i < times; i++) {
      measured.beside(HELD, UNIT).add(held);
      if (held < elections) {
        measured.addNever();
      }
    }
  }

  /**
   * Has one process acquire more elections. Returns the seconds that it took, or empty on a
   * timeout.
   */
  private static Optional<Double> hold(Deployment deployment, int additional, int step)
      throws InterruptedException {
    CandidateProcess holder = deployment.workers().get(WorkerProgram.HOLDER, "holder");
    String prefix = "held-" + step + "-";
    Predicate<CandidateProcess.Line> leadsAll =
        line -> line.event().equals("all") && line.arguments().get(2).equals(prefix);
    long startNanos = System.nanoTime();
    long limit = LIMIT.toNanos() * Math.max(1, additional / ELECTIONS_PER_LIMIT);
    holder.child().say("campaign " + additional + " " + prefix);
    Optional<CandidateProcess.Line> result = Optional.empty();
    while (result.isEmpty() && System.nanoTime() - startNanos < limit && holder.child().isAlive()) {
      Thread.sleep(POLL_MILLIS);
      result = holder.find(leadsAll);
    }
    return result.map(line -> (line.nanos() - startNanos) / 1e9);
  }

  private static void sample(Deployment deployment, int held, Figure memory, Figure measured)
      throws InterruptedException {
    Thread.sleep(SETTLE_MILLIS);
    CYCLE.run(deployment, CYCLES, measured.beside(cyclesLabel(held), "a second"));
    double maxMebibytes = 0;
    for (int server = 0; server < BenchProcesses.SERVERS; server++) {
      maxMebibytes =
          Math.max(
              maxMebibytes, ServerFootprint.residentMebibytes(deployment.server(server).pid()));
    }
    memory.add(maxMebibytes);
  }
}
