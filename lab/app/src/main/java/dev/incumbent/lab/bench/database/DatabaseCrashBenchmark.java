package dev.incumbent.lab.bench.database;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.bench.checks.Candidates;
import dev.incumbent.lab.bench.checks.LeadershipRecord;
import dev.incumbent.lab.bench.deployment.BenchProcesses;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.driver.Benchmark;
import dev.incumbent.lab.bench.driver.BenchmarkProcedure;
import dev.incumbent.lab.bench.driver.BenchmarkRun;
import dev.incumbent.lab.bench.driver.MeasuredUnit;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Crashes a leader that is elected in the user's database. Each round creates its own schema, and
 * drops it afterwards.
 */
public final class DatabaseCrashBenchmark implements BenchmarkProcedure {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /**
   * Long enough for a new standby to join and warm up. Up to one renewal interval is added at
   * random.
   */
  private static final long SETTLE_MILLIS = 2_000;

  private static final long RENEWAL_MILLIS = 1_000;

  private final String url;

  private DatabaseCrashBenchmark(String url) {
    this.url = url;
  }

  /**
   * Returns the variant of {@code crash} for that database.
   *
   * @throws CommandFailedException as bad input, if the database has no fast failover
   */
  public static Benchmark at(Benchmark crash, String url) {
    BenchSchema.requireSupported(url, "crash");
    return new Benchmark(
        crash.name(),
        "kill -9 of the leader's process, to the start of its successor's work, in a database",
        MeasuredUnit.MILLIS,
        // Every successor is a new process, so there is nothing to warm up.
        new Benchmark.Runs(10, crash.runs().max(), 0),
        new DatabaseCrashBenchmark(url),
        Benchmark.PeerSettings.NONE);
  }

  @Override
  public List<ComparedSystem> systems() {
    return Arrays.stream(DatabaseSystem.values())
        .<ComparedSystem>map(it -> new DatabaseSystem.Compared(it, BenchSchema.isMysql(url)))
        .toList();
  }

  @Override
  public long estimateRoundMillis(ComparedSystem system, int runs) {
    // Of the three systems, one waits for its lease of 5 s.
    return START_MILLIS + runs * (SETTLE_MILLIS + RENEWAL_MILLIS + 2_000);
  }

  @Override
  public List<String> measureRound(BenchmarkRun benchmarkRun) throws InterruptedException {
    BenchSchema schema = new BenchSchema(url, BenchSchema.randomName());
    schema.create();
    ChildProcesses children = new ChildProcesses(benchmarkRun.directory());
    Runnable cleanUp =
        () -> {
          children.close();
          schema.drop();
        };
    benchmarkRun.registerCleanup().accept(cleanUp);
    try {
      DatabaseSystem system = ((DatabaseSystem.Compared) benchmarkRun.system()).system();
      Candidates candidates = new Candidates();
      candidates.add(start(children, system, schema, 1));
      Candidates.Leader leader = candidates.awaitLeader(0);
      for (int run = 0; run < benchmarkRun.runs(); run++) {
        candidates.add(start(children, system, schema, run + 2));
        Thread.sleep(SETTLE_MILLIS + ThreadLocalRandom.current().nextLong(RENEWAL_MILLIS));
        if (candidates.findLeader(leader.token()).isPresent()) {
          throw new IllegalStateException("the leader was replaced before it was killed");
        }
        long killedNanos = leader.candidate().child().crash();
        candidates.killed(leader.candidate(), killedNanos);
        leader = candidates.awaitLeader(leader.token());
        benchmarkRun.figure().addNanos(leader.electedNanos() - killedNanos);
      }
      return LeadershipRecord.violations(candidates.leaderships());
    } finally {
      cleanUp.run();
    }
  }

  private CandidateProcess start(
      ChildProcesses children, DatabaseSystem system, BenchSchema schema, int number)
      throws InterruptedException {
    String name = "c" + number;
    CandidateProcess candidate = new CandidateProcess(name);
    List<String> mainAndArgs =
        List.of(
            DatabaseCandidate.class.getName(),
            system.name(),
            schema.name(),
            Integer.toString(number));
    candidate.started(
        children.java(name, BenchProcesses.CANDIDATE_JVM_OPTIONS, mainAndArgs, candidate::addLine));
    candidate.child().say(url);
    if (candidate.await(CandidateProcess.event("started"), TIMEOUT).isEmpty()) {
      throw new IllegalStateException("a candidate did not start: " + children.lastWords(name));
    }
    return candidate;
  }
}
