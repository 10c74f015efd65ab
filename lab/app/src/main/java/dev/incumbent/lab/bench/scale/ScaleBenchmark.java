package dev.incumbent.lab.bench.scale;

import dev.incumbent.election.Revocation;
import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.deployment.OurSystem;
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
 * Ever more elections held on one cluster: the memory of the server that needs most for them, and
 * how fast one more is acquired and released meanwhile.
 *
 * @param elections held by one process in the end
 */
public record ScaleBenchmark(int elections) implements Workload {
  /** What the limit is for. */
  private static final int A_LIMIT = 100_000;

  private static final Duration LIMIT = Duration.ofSeconds(150);
  private static final int FIRST_STEP = 1_000;
  private static final int STEP = 10;
  private static final String HELD = "held";
  private static final String UNIT = "elections";
  private static final OperationRate CYCLE = new OperationRate("cycle", 1);
  private static final int CYCLES = 3;

  /** The first look is no slower than the next for code that has not run yet. */
  private static final int WARM_CYCLES = 5;

  private static final long LOOK_MILLIS = 20;

  @Override
  public ComparedSystem ours() {
    return new OurSystem(Revocation.ON_SUSPICION, serverVm());
  }

  /** Not the serial collector of our other processes: it stops a server this full for a second. */
  @Override
  public List<String> serverVm() {
    return List.of("-Xmx1g", "-XX:-UseSerialGC", "-XX:+UseG1GC");
  }

  /** How many are held when it is measured, in order: from none to all. */
  List<Integer> steps() {
    List<Integer> steps = new ArrayList<>(List.of(0));
    for (int step = FIRST_STEP; step < elections; step *= STEP) {
      steps.add(step);
    }
    steps.add(elections);
    return steps;
  }

  /** The memory measured while so many were held, if it was. */
  Optional<Figure> memory(Figure measured, int held) {
    return held == elections
        ? Optional.of(measured)
        : Optional.ofNullable(measured.beside().get(memoryWord(held)));
  }

  /** The cycles measured while so many were held, if they were. */
  Optional<Figure> cycles(Figure measured, int held) {
    return Optional.ofNullable(measured.beside().get(cyclesWord(held)));
  }

  private static String memoryWord(int held) {
    return String.format(Locale.ROOT, "memory, %,d held", held);
  }

  private static String cyclesWord(int held) {
    return String.format(Locale.ROOT, "cycles, %,d held", held);
  }

  @Override
  public void run(Deployment deployment, int times, Figure measured) throws InterruptedException {
    if (times == 0) {
      return;
    }
    CYCLE.run(deployment, WARM_CYCLES, Figure.in("uncounted"));
    int held = 0;
    double took = 0;
    for (int step : steps()) {
      Optional<Double> seconds = step == 0 ? Optional.of(0.0) : hold(deployment, step - held, step);
      if (seconds.isEmpty()) {
        tell(measured, times, held);
        return;
      }
      took += seconds.get();
      held = step;
      if (held < elections) {
        show(deployment, held, measured.beside(memoryWord(held), measured.unit()), measured);
      }
    }
    measured.beside("until all are held", "s").add(took);
    tell(measured, times, held);
    for (int i = 0; i < times; i++) {
      show(deployment, held, measured, measured);
    }
  }

  /** So many were held in the end, in each of the runs. */
  private void tell(Figure measured, int times, int held) {
    for (int i = 0; i < times; i++) {
      measured.beside(HELD, UNIT).add(held);
      if (held < elections) {
        measured.addNever();
      }
    }
  }

  /**
   * Has one process acquire that many more; the seconds that it took, empty if not within the
   * limit.
   */
  private static Optional<Double> hold(Deployment deployment, int more, int step)
      throws InterruptedException {
    CandidateProcess holder = deployment.workers().get(WorkerProgram.HOLDER, "holder");
    String prefix = "held-" + step + "-";
    Predicate<CandidateProcess.Line> all =
        line -> line.word().equals("all") && line.rest().get(2).equals(prefix);
    long begun = System.nanoTime();
    long limit = LIMIT.toNanos() * Math.max(1, more / A_LIMIT);
    holder.child().say("campaign " + more + " " + prefix);
    Optional<CandidateProcess.Line> told = Optional.empty();
    while (told.isEmpty() && System.nanoTime() - begun < limit && holder.child().isAlive()) {
      Thread.sleep(LOOK_MILLIS);
      told = holder.find(all);
    }
    return told.map(line -> (line.nanos() - begun) / 1e9);
  }

  private static void show(Deployment deployment, int held, Figure memory, Figure measured)
      throws InterruptedException {
    Thread.sleep(SETTLE_MILLIS);
    CYCLE.run(deployment, CYCLES, measured.beside(cyclesWord(held), "a second"));
    double most = 0;
    for (int server = 0; server < OurSystem.SERVERS; server++) {
      most = Math.max(most, ServerFootprint.residentMebibytes(deployment.server(server).pid()));
    }
    memory.add(most);
  }
}
