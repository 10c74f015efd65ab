package dev.incumbent.lab.peers;

import dev.incumbent.fence.jdbc.DriverDataSource;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.testing.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;

/**
 * Measures from SIGKILL of a leader until its standby works in all elections: with {@code
 * detectCrashesIn}, without it, and with the server's usual elector. Incumbent's time includes the
 * claim of a PostgreSQL fence. Each standby is a new JVM. Before the first crash, it counts the
 * statements that both idle candidates send to PostgreSQL.
 *
 * <p>The rows with crash detection run one at a time. The others wait for leases, so they have at
 * most {@value #LEASE_RUNS} runs, and run concurrently afterwards. Only jetcd's, whose lease lasts
 * a minute, runs from the start.
 */
final class CrashTimes {
  private static final Path DIRECTORY = Path.of("target", "coordinators").toAbsolutePath();
  private static final List<String> MODULES = List.of("kubernetes", "etcd");
  private static final List<Integer> ELECTIONS = List.of(1, 30);
  private static final int LEASE_RUNS = 3;
  private static final long IDLE_MILLIS = 3_000;

  /** Long enough for a queued standby to see the leader's lock. */
  private static final long SETTLE_MILLIS = 1_500;

  /** Long enough for an elector's process to start. */
  private static final long START_MILLIS = 6_000;

  private final List<AutoCloseable> resources = new CopyOnWriteArrayList<>();
  private final List<FutureTask<String>> rows = new ArrayList<>();
  private final ExecutorService executor = Executors.newCachedThreadPool();

  /** Several JVMs that start together could cost a leader its lease. */
  private final Semaphore starts = new Semaphore(1);

  private final PostgresServer postgres;

  private CrashTimes() throws Exception {
    postgres =
        PostgresServer.begin(
            List.of("shared_preload_libraries=pg_stat_statements", "synchronous_commit=on"));

    resources.add(postgres::destroy);
  }

  /** Takes the number of runs, and the coordinators' modules (default: both). */
  public static void main(String[] args) {
    List<String> modules = args.length > 1 ? List.of(args).subList(1, args.length) : MODULES;
    if (!args[0].matches("[1-9]\\d?") || !MODULES.containsAll(modules)) {
      System.err.println(
          "Expected 1 to 99 runs, and then any of " + String.join(", ", MODULES) + ".");
      System.exit(2);
    }
    int code = 1;
    try {
      Files.createDirectories(DIRECTORY);
      CrashTimes benchmark = new CrashTimes();
      Runtime.getRuntime().addShutdownHook(new Thread(benchmark::closeAll));
      benchmark.run(Integer.parseInt(args[0]), modules);
      benchmark.printTable();
      code = 0;
    } catch (Exception e) {
      System.err.println("The benchmark failed: " + e + ". The logs are in " + DIRECTORY + ".");
    }
    System.exit(code);
  }

  private void run(int runs, List<String> modules) throws Exception {
    execute("CREATE EXTENSION pg_stat_statements");
    int leaseRuns = Math.min(runs, LEASE_RUNS);
    List<Runnable> alone = new ArrayList<>();
    List<Runnable> together = new ArrayList<>();
    for (String module : modules) {
      boolean isEtcd = module.equals("etcd");
      String type =
          isEtcd
              ? "dev.incumbent.testing.EtcdServer"
              : "dev.incumbent.coordinators.kubernetes.ApiServer";
      CoordinatorServer server =
          CoordinatorServer.start(module, type, "begin", log(module)).orElse(null);
      if (server == null) {
        continue;
      }
      resources.add(server);
      for (int count : ELECTIONS) {
        alone.add(
            row(
                module,
                "Incumbent, `detectCrashesIn`",
                count,
                () -> incumbent(module, server, count, true, runs)));
        together.add(
            row(
                module,
                "Incumbent",
                count,
                () -> incumbent(module, server, count, false, leaseRuns)));
      }
      if (isEtcd) {
        executor.execute(
            row(
                module,
                "jetcd's Election",
                1,
                () -> elector(CoordinatorTimes.etcdCandidate(server), leaseRuns)));
      } else {
        together.add(
            row(
                module,
                "fabric8's LeaderElector",
                1,
                () -> elector(CoordinatorTimes.elector(server), leaseRuns)));
      }
    }
    alone.forEach(Runnable::run);
    together.forEach(executor::execute);
  }

  /** Waits for all rows. */
  private void printTable() throws Exception {
    StringBuilder table =
        new StringBuilder(
            "| coordinator | elected by | elections | crash | idle statements per second |\n|---|---|---|---|---|");
    for (FutureTask<String> row : rows) {
      table.append('\n').append(row.get());
    }
    System.out.println(table);
  }

  /** Adds a row to the table, and returns its measurement, which reports its result on stderr. */
  private Runnable row(String module, String title, int elections, Callable<String> cells) {
    FutureTask<String> row =
        new FutureTask<>(() -> {
          String text = "| %s | %s | %s | %s |".formatted(module, title, elections, cells.call());
          System.err.println("Measured: " + text);
          return text;
        });
    rows.add(row);
    return row;
  }

  private String elector(CandidatePair.Command command, int runs) throws Exception {
    Spread crashes = new Spread();
    try (CandidatePair pair = start(command, "elector")) {
      for (int run = 0; run < runs; run++) {
        crashes.add(pair.crash(START_MILLIS));
      }
    }
    return crashes.text(runs) + " | –";
  }

  private String incumbent(
      String module, CoordinatorServer server, int elections, boolean detects, int runs)
      throws Exception {
    String database = module + (detects ? "fast" : "lease") + elections;
    execute("CREATE DATABASE " + database);
    String url = postgres.url().replace("/postgres?", "/" + database + "?");
    FencedDataSource.of(new DriverDataSource(url, "postgres", "")).create();
    CandidatePair.Command command =
        (election, name) ->
            CoordinatorServer.withFence(
                CoordinatorServer.java(
                    "coordinators/" + module,
                    FencedCandidate.class.getName(),
                    server.url(),
                    name,
                    election,
                    Integer.toString(elections),
                    url,
                    Boolean.toString(detects)));
    Spread crashes = new Spread();
    try (CandidatePair pair = start(command, database)) {
      pair.awaitStandby();
      double idle = statementsPerSecond(database);
      for (int run = 0; run < runs; run++) {
        pair.awaitStandby();
        if (pair.settle(SETTLE_MILLIS).hasStopped()) {
          throw new IllegalStateException(
              "a leadership of " + database + " ended before the crash");
        }
        crashes.add(pair.crash());
      }
      return String.format(Locale.ROOT, "%s | %.0f", crashes.text(runs), idle);
    }
  }

  private CandidatePair start(CandidatePair.Command command, String election) throws Exception {
    starts.acquire();
    try {
      CandidatePair pair = new CandidatePair(command, election, log(election));
      resources.add(pair);
      return pair;
    } finally {
      starts.release();
    }
  }

  private double statementsPerSecond(String database) throws SQLException, InterruptedException {
    String query =
        "SELECT sum(calls) FROM pg_stat_statements JOIN pg_database d ON d.oid = dbid WHERE datname = '"
            + database
            + "'";
    Thread.sleep(SETTLE_MILLIS);
    try (Connection connection = DriverManager.getConnection(postgres.url());
        Statement statement = connection.createStatement()) {
      long before = number(statement, query);
      long startNanos = System.nanoTime();
      Thread.sleep(IDLE_MILLIS);
      return (number(statement, query) - before) * 1e9 / (System.nanoTime() - startNanos);
    }
  }

  private static long number(Statement statement, String query) throws SQLException {
    try (ResultSet result = statement.executeQuery(query)) {
      result.next();
      return result.getLong(1);
    }
  }

  private void execute(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(postgres.url());
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private static Path log(String name) {
    return DIRECTORY.resolve("crash-" + name + ".log");
  }

  /** Closes the candidates before their servers. */
  private void closeAll() {
    for (int i = resources.size() - 1; i >= 0; i--) {
      try {
        resources.get(i).close();
      } catch (Exception e) {
        System.err.println("something may still run: " + e);
      }
    }
  }
}
