package dev.incumbent.lab.bench.jobs;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.jobs.BenchDatabase.StatementCount;
import dev.incumbent.lab.harness.JobWorkload;
import dev.incumbent.periodic.JobSchedule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** The result of {@code bench jobs}, as a table or as JSON. */
public final class JobsReport {
  static final String BENCHMARK = "jobs";

  /**
   * One scheduler's result under the faults.
   *
   * @param stuck jobs that a crash cut short and that had not started again at the end
   */
  record FaultResult(
      long due,
      long doubled,
      long missed,
      long stale,
      Figure resume,
      int stuck,
      Figure lateness,
      int unexpectedExits) {
    static FaultResult of(EffectQueries effects, SchedulerReplicas replicas) {
      return new FaultResult(
          effects.due(),
          effects.doubled(),
          effects.missed(),
          effects.stale(),
          replicas.resumes(),
          replicas.stuck(),
          effects.lateness(),
          replicas.unexpectedExits());
    }
  }

  private final Duration duration;
  private final int cycles;
  private final Map<ComparedScheduler, FaultResult> results;
  private final Map<ComparedScheduler, StatementCount> idle;
  private final long staleFenced;
  private final long staleUnfenced;

  JobsReport(
      Duration duration,
      int cycles,
      Map<ComparedScheduler, FaultResult> results,
      Map<ComparedScheduler, StatementCount> idle,
      long staleFenced,
      long staleUnfenced) {
    this.duration = duration;
    this.cycles = cycles;
    this.results = results;
    this.idle = idle;
    this.staleFenced = staleFenced;
    this.staleUnfenced = staleUnfenced;
  }

  /** Incumbent's violations. Other schedulers are only reported. */
  public List<String> violations() {
    FaultResult incumbent = result(ComparedScheduler.INCUMBENT);
    List<String> found = new ArrayList<>();
    addIfAny(found, incumbent.doubled(), "doubled effects");
    addIfAny(found, incumbent.missed(), "missed runs");
    addIfAny(found, incumbent.stale(), "stale commits");
    addIfAny(found, staleFenced, "stale writes through the fence");
    return found;
  }

  private static void addIfAny(List<String> found, long count, String what) {
    if (count != 0) {
      found.add(what + ": " + count);
    }
  }

  private FaultResult result(ComparedScheduler scheduler) {
    return Objects.requireNonNull(results.get(scheduler));
  }

  private StatementCount idle(ComparedScheduler scheduler) {
    return Objects.requireNonNull(idle.get(scheduler));
  }

  public String text(String machine) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "jobs: %d jobs of %d s, each due every %d s, on three replicas for %s"
            .formatted(
                JobWorkload.BUSY_JOBS,
                JobWorkload.RUN_TIME.toSeconds(),
                JobWorkload.PERIOD_SECONDS,
                JobSchedule.text(duration)));
    lines.add(
        "faults per scheduler: %d SIGKILL, %d SIGSTOP for %d s, %d SIGTERM, 1 database restart"
            .formatted(2 * cycles - 1, cycles, SchedulerReplicas.PAUSE.toSeconds(), cycles));
    lines.add("The schedulers ran at the same time, in separate databases of one PostgreSQL.");
    lines.add(machine + "\n");
    lines.add(row("", it -> it.label));
    lines.add(row("due runs", it -> result(it).due()));
    lines.add(row("doubled effects", it -> result(it).doubled()));
    lines.add(row("missed runs", it -> result(it).missed()));
    lines.add(row("stale commits", it -> result(it).stale()));
    lines.add(
        row("runs cut short by a crash", it -> result(it).resume().count() + result(it).stuck()));
    lines.add(row("  not resumed by the end", it -> result(it).stuck()));
    lines.add(row("  resumed after, median", it -> millis(result(it).resume(), Figure::median)));
    lines.add(row("  resumed after, maximum", it -> millis(result(it).resume(), Figure::max)));
    lines.add(row("lateness, median", it -> millis(result(it).lateness(), Figure::median)));
    lines.add(row("lateness, maximum", it -> millis(result(it).lateness(), Figure::max)));
    lines.add(row("unexpected replica exits", it -> result(it).unexpectedExits()));
    String idleJobs = JobWorkload.IDLE_JOBS + " idle jobs, ";
    lines.add(row(idleJobs + "writes/s", it -> rate(idle(it).writes())));
    lines.add(row(idleJobs + "statements/s", it -> rate(idle(it).statements())));
    lines.add("");
    results.keySet().forEach(it -> lines.add(it.label + ": " + it.settings));
    lines.add(
        "\ncontrol: stale writes of a job of several transactions: %d with the fence, %d without%s"
            .formatted(
                staleFenced,
                staleUnfenced,
                staleUnfenced == 0 ? " (inconclusive: no pause caught the job)" : ""));
    lines.add(
        violations().isEmpty()
            ? "Incumbent: each due instant took effect exactly once"
            : "Incumbent FAILED: " + String.join("; ", violations()));
    return String.join("\n", lines);
  }

  private String row(String name, Function<ComparedScheduler, Object> cell) {
    StringBuilder row = new StringBuilder("%-28s".formatted(name));
    results.keySet().forEach(it -> row.append("%20s".formatted(cell.apply(it))));
    return row.toString();
  }

  private static String millis(Figure figure, Function<Figure, Double> statistic) {
    return figure.count() == 0
        ? "-"
        : String.format(Locale.ROOT, "%,.0f ms", statistic.apply(figure));
  }

  private static String rate(double value) {
    return String.format(Locale.ROOT, "%.1f", value);
  }

  public JsonObject json() {
    JsonObject object = new JsonObject();
    object.addProperty("benchmark", BENCHMARK);
    object.addProperty("durationMillis", duration.toMillis());
    JsonObject schedulers = new JsonObject();
    results.keySet().forEach(it -> schedulers.add(it.label, json(it)));
    object.add("schedulers", schedulers);
    object.addProperty("staleWritesFenced", staleFenced);
    object.addProperty("staleWritesUnfenced", staleUnfenced);
    JsonArray violations = new JsonArray();
    violations().forEach(violations::add);
    object.add("violations", violations);
    return object;
  }

  private JsonObject json(ComparedScheduler scheduler) {
    FaultResult result = result(scheduler);
    JsonObject object = new JsonObject();
    object.addProperty("settings", scheduler.settings);
    object.addProperty("due", result.due());
    object.addProperty("doubled", result.doubled());
    object.addProperty("missed", result.missed());
    object.addProperty("staleCommits", result.stale());
    object.add("resume", result.resume().toJson());
    object.addProperty("notResumed", result.stuck());
    object.add("lateness", result.lateness().toJson());
    object.addProperty("unexpectedExits", result.unexpectedExits());
    object.addProperty("idleWritesPerSecond", idle(scheduler).writes());
    object.addProperty("idleStatementsPerSecond", idle(scheduler).statements());
    return object;
  }
}
