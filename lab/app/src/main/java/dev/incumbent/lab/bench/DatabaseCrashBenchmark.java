package dev.incumbent.lab.bench;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.lab.CandidateProcess;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Crashes of a leader that is elected in the user's PostgreSQL database. Each turn works in a
 * schema of its own, and drops it afterwards.
 */
final class DatabaseCrashBenchmark implements BenchmarkProcedure {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /**
   * Until a new standby has joined and warmed up. Up to one renewal interval is added at random.
   */
  private static final long SETTLE_MILLIS = 2_000;

  private static final long RENEWAL_MILLIS = 1_000;

  private final String url;

  private DatabaseCrashBenchmark(String url) {
    this.url = url;
  }

  /**
   * {@code crash} in that database.
   *
   * @throws CommandFailedException if it is not PostgreSQL, as bad input
   */
  static Benchmark at(String url) {
    if (!url.startsWith("jdbc:postgresql:")) {
      throw CommandFailedException.badInput(
          "bench crash --coordinator measures fast failover, which needs PostgreSQL. Give a"
              + " jdbc:postgresql: URL, or leave the option out to measure the built-in cluster.");
    }
    return new Benchmark(
        Benchmark.CRASH.word(),
        "kill -9 of the leader's process, to the start of its successor's work, on PostgreSQL",
        MeasuredUnit.MILLIS,
        // Every successor is a new process, so there is nothing to warm up.
        new Benchmark.Runs(10, Benchmark.CRASH.runs().most(), 0),
        new DatabaseCrashBenchmark(url),
        Benchmark.PeerSettings.NONE);
  }

  @Override
  public List<ComparedSystem> sides() {
    return Arrays.stream(DatabaseSystem.values())
        .<ComparedSystem>map(DatabaseSystem.Compared::new)
        .toList();
  }

  @Override
  public List<String> take(BenchmarkRun benchmarkRun) throws InterruptedException {
    String schema = "incumbent_bench_" + Long.toHexString(ThreadLocalRandom.current().nextLong());
    execute(url, "CREATE SCHEMA " + schema);
    ChildProcesses children = new ChildProcesses(benchmarkRun.folder());
    Runnable cleanUp =
        () -> {
          children.close();
          execute(url, "DROP SCHEMA IF EXISTS " + schema + " CASCADE");
        };
    benchmarkRun.opened().accept(cleanUp);
    try {
      DatabaseSystem system = ((DatabaseSystem.Compared) benchmarkRun.side()).system();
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
      return LeadershipRecord.violations(candidates.spells());
    } finally {
      cleanUp.run();
    }
  }

  private CandidateProcess start(
      ChildProcesses children, DatabaseSystem system, String schema, int number)
      throws InterruptedException {
    String name = "c" + number;
    CandidateProcess candidate = new CandidateProcess(name);
    List<String> call =
        List.of(DatabaseCandidate.class.getName(), system.name(), schema, Integer.toString(number));
    candidate.started(children.java(name, OurSystem.CANDIDATE_VM, call, candidate::said));
    candidate.child().say(url);
    if (candidate.await(CandidateProcess.word("started"), PATIENCE).isEmpty()) {
      throw new IllegalStateException("a candidate did not start: " + children.lastWords(name));
    }
    return candidate;
  }

  static void execute(String url, String sql) {
    try (Connection connection = DatabaseCandidate.database(url).getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    } catch (SQLException e) {
      String cause =
          String.valueOf(e.getMessage()).replace(url, "the URL").lines().findFirst().orElse("");
      throw CommandFailedException.of(
          Failure.of(
              FailureCode.UNAVAILABLE,
              sql + " failed: " + cause + " The benchmark needs a user that can create schemas."));
    }
  }
}
