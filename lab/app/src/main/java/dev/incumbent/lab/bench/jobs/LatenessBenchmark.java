package dev.incumbent.lab.bench.jobs;

import com.google.gson.JsonObject;
import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.cli.dev.TemporaryDirectory;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.driver.AlternatingSlices;
import dev.incumbent.lab.bench.driver.MachineDescription;
import dev.incumbent.lab.bench.driver.TimeEstimate;
import dev.incumbent.lab.harness.JobWorkload;
import dev.incumbent.output.Output;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * {@code bench jobs --lateness}: how late the jobs start without faults. All systems stay up, and
 * each has its own part of every period, so that their runs do not compete.
 *
 * <p>With {@code --lateness}, there are no faults, and {@code --against} also takes another
 * version's {@code incumbent.jar}. Each system has 12 jobs in its own 6 s of the period, three at a
 * time. Three periods warm up and seven count, so the JVMs are still mostly cold. A ratio pairs the
 * periods' medians.
 */
public final class LatenessBenchmark {
  private static final Duration PERIOD = Duration.ofSeconds(JobWorkload.PERIOD_SECONDS);
  private static final Duration DEFAULT_DURATION = PERIOD.multipliedBy(10);
  private static final int MAX_SYSTEMS = 3;
  private static final int TURN_SECONDS = JobWorkload.PERIOD_SECONDS / MAX_SYSTEMS;

  /** The rest of a turn lets its last runs end. */
  private static final int DUE_SECONDS = TURN_SECONDS - (int) JobWorkload.RUN_TIME.toSeconds();

  private record LatenessSystem(String name, ComparedScheduler scheduler, String classPath) {}

  private final List<LatenessSystem> systems = new ArrayList<>();
  private final int warmUpRounds;
  private final int rounds;

  /**
   * @param duration includes the warm-up, which is its first third
   * @param against {@code shedlock}, {@code none} or another version's jar; empty for ShedLock
   * @throws CommandFailedException as bad input, if something is out of range or missing
   */
  public LatenessBenchmark(Optional<Duration> duration, List<String> against, Path peers) {
    Duration time = duration.orElse(DEFAULT_DURATION);
    JobsBenchmark.requireInRange(time);
    warmUpRounds = (int) time.dividedBy(PERIOD) / 3;
    rounds = (int) time.dividedBy(PERIOD) - warmUpRounds;
    String own = System.getProperty("java.class.path");
    systems.add(new LatenessSystem("incumbent", ComparedScheduler.INCUMBENT, own));
    for (String name : against.isEmpty() ? List.of("shedlock") : against) {
      if (name.endsWith(".jar") && Files.isRegularFile(Path.of(name))) {
        String classPath = copy(Path.of(name)) + File.pathSeparator + own;
        systems.add(new LatenessSystem(name, ComparedScheduler.INCUMBENT, classPath));
      } else if (name.equals("shedlock")) {
        JobsBenchmark.requireBuilt(peers);
        systems.add(new LatenessSystem(name, ComparedScheduler.SHEDLOCK, peers.toString()));
      } else if (!name.equals("none")) {
        throw CommandFailedException.badInput(
            "--against '%s' is unknown: allowed shedlock, none, or the jar of another version"
                .formatted(name));
      }
    }
    if (systems.size() > MAX_SYSTEMS) {
      throw CommandFailedException.badInput("--against names too many systems: allowed 2");
    }
    BenchDatabase.requireInstalled();
  }

  /** In its own directory, the jar's manifest would also load that version's benchmark. */
  private static Path copy(Path jar) {
    try {
      Path directory = Files.createTempDirectory("incumbent-bench-version");
      Path copy = directory.resolve("incumbent.jar");
      directory.toFile().deleteOnExit();
      copy.toFile().deleteOnExit();
      return Files.copy(jar, copy);
    } catch (IOException e) {
      throw CommandFailedException.badInput("--against '" + jar + "' cannot be copied: " + e);
    }
  }

  /** Prints the result, and returns the exit code: 1 if this build missed or doubled a run. */
  public int run(Output output) throws InterruptedException {
    Duration time = PERIOD.multipliedBy(warmUpRounds + rounds).plusSeconds(TURN_SECONDS);
    output.note(
        TimeEstimate.text(time.toMillis() + (1 + systems.size()) * JobsBenchmark.START_MILLIS));
    try (TemporaryDirectory directory = new TemporaryDirectory("incumbent-bench-jobs");
        ChildProcesses servers = new ChildProcesses(directory.path());
        ChildProcesses replicas = new ChildProcesses(directory.path())) {
      List<Runnable> closers = List.of(replicas::close, servers::close, directory::close);
      Thread cleanup = new Thread(() -> closers.forEach(Runnable::run), "bench-stop");
      Runtime.getRuntime().addShutdownHook(cleanup);
      MachineDescription machine = MachineDescription.now(directory.path());
      BenchDatabase server = new BenchDatabase(servers, directory.path().resolve("postgres"));
      for (int i = 0; i < systems.size(); i++) {
        output.note("starting the replicas of " + systems.get(i).name());
        start(i, server, replicas);
      }
      Instant from = Instant.now().plus(PERIOD.multipliedBy(warmUpRounds));
      output.note("warming up for %d periods, and measuring %d".formatted(warmUpRounds, rounds));
      Thread.sleep(time.toMillis());
      int exitCode = report(server, from, machine, output);
      Runtime.getRuntime().removeShutdownHook(cleanup);
      return exitCode;
    }
  }

  private void start(int index, BenchDatabase server, ChildProcesses replicas)
      throws InterruptedException {
    LatenessSystem system = systems.get(index);
    server.create(database(index), JobWorkload.TABLE + "; " + system.scheduler().tables);
    List<String> options = new ArrayList<>(SchedulerReplicas.JVM_OPTIONS);
    options.addAll(JobWorkload.staggered(DUE_SECONDS, index * TURN_SECONDS));
    List<String> call =
        List.of(
            system.scheduler().mainClass,
            server.url(database(index)),
            "false",
            JobsReplica.NO_CONTROL);
    for (int i = 0; i < SchedulerReplicas.COUNT; i++) {
      String name = database(index) + "-" + i;
      CountDownLatch ready = new CountDownLatch(1);
      replicas.start(
          ChildProcesses.javaCommand(system.classPath(), options, call),
          name,
          line -> {
            if (line.equals("ready")) {
              ready.countDown();
            }
          });
      if (!ready.await(1, TimeUnit.MINUTES)) {
        throw new IllegalStateException(
            system.name() + " did not start: " + replicas.lastWords(name));
      }
    }
  }

  private int report(BenchDatabase server, Instant from, MachineDescription machine, Output output)
      throws InterruptedException {
    int[] nextRound = new int[systems.size()];
    AlternatingSlices medians =
        AlternatingSlices.measure(
            systems.size(),
            rounds,
            i -> {
              Instant start = from.plus(PERIOD.multipliedBy(nextRound[i]++));
              Figure round = effects(server, i, start, 1).lateness();
              return round.count() == 0 ? Double.POSITIVE_INFINITY : round.median();
            });
    long due =
        rounds
            * new JobWorkload("", false)
                .jobs().stream().filter(it -> it.offset() < DUE_SECONDS).count();
    List<String> lines =
        new ArrayList<>(List.of("jobs: lateness at a period of 20 s", "" + machine));
    JsonObject results = new JsonObject();
    for (int i = 0; i < systems.size(); i++) {
      EffectQueries effects = effects(server, i, from, rounds);
      Figure lateness = effects.lateness();
      JsonObject result = lateness.toJson();
      result.addProperty("missed", due - lateness.count());
      result.addProperty("doubled", effects.doubled());
      lines.add(
          "%s: %s; %s missed, %s doubled"
              .formatted(
                  systems.get(i).name(), lateness, result.get("missed"), result.get("doubled")));
      if (i > 0) {
        medians
            .ratio(0, i)
            .ifPresent(it -> {
              result.add("ratio", it.toJson());
              lines.add("  incumbent's lateness divided by this: " + it);
            });
      }
      results.add(systems.get(i).name(), result);
    }
    JsonObject json = new JsonObject();
    json.add("lateness", results);
    json.add("machine", machine.toJson());
    output.answer(() -> String.join("\n", lines), () -> json);
    EffectQueries own = effects(server, 0, from, rounds);
    return own.lateness().count() == due && own.doubled() == 0 ? ExitCode.DONE : ExitCode.NO;
  }

  private static EffectQueries effects(BenchDatabase server, int index, Instant from, int periods) {
    return new EffectQueries(
        server, database(index), from, from.plus(PERIOD.multipliedBy(periods)));
  }

  private static String database(int index) {
    return "system" + index;
  }
}
