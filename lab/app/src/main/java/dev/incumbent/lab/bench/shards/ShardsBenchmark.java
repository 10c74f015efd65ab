package dev.incumbent.lab.bench.shards;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.election.Coordinator;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.database.BenchSchema;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.deployment.IncumbentSystem;
import dev.incumbent.lab.bench.deployment.SystemServers;
import dev.incumbent.lab.bench.driver.Benchmark;
import dev.incumbent.lab.bench.driver.BenchmarkProcedure;
import dev.incumbent.lab.bench.driver.BenchmarkRun;
import dev.incumbent.lab.bench.driver.MeasuredUnit;
import dev.incumbent.lab.bench.driver.Workload;
import dev.incumbent.lab.bench.jobs.BenchDatabase;
import dev.incumbent.lab.bench.jobs.DatabaseLoad;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.periodic.JobSchedule;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Five member processes divide shards among themselves and idle. Then one drains, rejoins and
 * crashes.
 *
 * <p>In a database the shards have the JDBC fence. On the built-in cluster they have none.
 *
 * @param database the user's PostgreSQL, MySQL or MariaDB
 * @param startsDatabase whether to start a PostgreSQL instead, which also counts statements
 * @param limit how long the shards may take to balance
 */
public record ShardsBenchmark(
    int count,
    Duration ttl,
    Optional<String> database,
    boolean startsDatabase,
    boolean fastFailover,
    boolean settleOnly,
    Duration limit)
    implements BenchmarkProcedure {
  private static final int MEMBERS = 5;

  /** On two cores, the optimizing compilers of five new JVMs would take much of the time. */
  static final List<String> MEMBER_JVM_OPTIONS =
      List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

  private static final Duration MIN_IDLE = Duration.ofSeconds(6);
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final String OWN_DATABASE = "shards";

  /** The store of the members' elections, and its counters. Those that it lacks are zero. */
  private record Store(String uri, Supplier<DatabaseLoad> load) {}

  public static Benchmark of(String name, int count, Duration limit) {
    Duration ttl = LeaseTimings.defaults().ttl();
    return new ShardsBenchmark(count, ttl, Optional.empty(), false, false, false, limit)
        .named(name);
  }

  public Benchmark named(String name) {
    return new Benchmark(
        name,
        "five members start together, to all know that %,d shards are balanced".formatted(count),
        MeasuredUnit.MILLIS,
        new Benchmark.Runs(3, 50, 0),
        this,
        Benchmark.PeerSettings.NONE);
  }

  private boolean inDatabase() {
    return startsDatabase || database.isPresent();
  }

  private boolean isMysql() {
    return database.filter(BenchSchema::isMysql).isPresent();
  }

  @Override
  public ComparedSystem incumbent() {
    if (startsDatabase) {
      BenchDatabase.requireInstalled();
    }
    String pool = inDatabase() ? "a pool of " + ShardsBenchMember.FENCE_POOL : "";
    return new Settings(MEMBERS, pool, ttl, fastFailover);
  }

  @Override
  public long estimateRoundMillis(ComparedSystem system, int runs) {
    long balanceMillis = 1_000 + 3L * count;
    long changesMillis = settleOnly ? 0 : balanceMillis + ttl.toMillis();
    return runs
        * (START_MILLIS
            + Workload.SETTLE_MILLIS
            + balanceMillis
            + MIN_IDLE.toMillis()
            + changesMillis);
  }

  @Override
  public List<String> measureRound(BenchmarkRun benchmarkRun) throws InterruptedException {
    List<String> failures = new ArrayList<>();
    for (int run = 0; run < benchmarkRun.runs(); run++) {
      Path directory = createDirectory(benchmarkRun.directory().resolve("run-" + run));
      String schema = BenchSchema.randomName();
      database.ifPresent(it -> new BenchSchema(it, schema).create());
      ChildProcesses children = new ChildProcesses(directory);
      Runnable cleanUp =
          () -> {
            children.close();
            database.ifPresent(it -> new BenchSchema(it, schema).drop());
          };
      benchmarkRun.registerCleanup().accept(cleanUp);
      try {
        Store store = open(children, directory, schema);
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
          members.add(new Member(children, "m" + i, arguments(schema), store.uri()));
        }
        require("the members started", () -> members.stream().allMatch(it -> it.has("status")));
        if (!measure(members, store, benchmarkRun.figure())) {
          failures.add("the shards were not balanced within " + JobSchedule.text(limit));
        }
        benchmarkRun.figure().beside("lost in all", "leaderships").add(lost(members));
      } finally {
        cleanUp.run();
      }
    }
    return failures;
  }

  static Path createDirectory(Path path) {
    try {
      return Files.createDirectories(path);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<String> arguments(String schema) {
    return Stream.concat(
            Stream.of(ShardsBenchMember.class.getName(), Integer.toString(count), ttl.toString()),
            inDatabase() ? Stream.of(schema, Boolean.toString(fastFailover)) : Stream.empty())
        .toList();
  }

  private Store open(ChildProcesses children, Path directory, String schema)
      throws InterruptedException {
    if (isMysql()) {
      String url = database.orElseThrow();
      return new Store(
          url,
          () ->
              new DatabaseLoad(
                  (double) status(url, "Questions"),
                  0,
                  (double) status(url, "Innodb_os_log_written")));
    }
    if (database.isPresent()) {
      String url = database.get();
      return new Store(
          url,
          () ->
              new DatabaseLoad(
                  0,
                  (double) query(url, DatabaseLoad.COMMITS),
                  (double) query(url, DatabaseLoad.WAL_BYTES)));
    }
    if (startsDatabase) {
      BenchDatabase server = new BenchDatabase(children, directory.resolve("postgres"));
      server.create(OWN_DATABASE, "CREATE SCHEMA " + schema);
      return new Store(server.url(OWN_DATABASE), () -> server.load(OWN_DATABASE));
    }
    SystemServers servers = new IncumbentSystem().servers(children, directory);
    servers.start();
    String uri = servers.endpoints();
    return new Store(uri, () -> new DatabaseLoad(0, (double) logEntries(uri), 0));
  }

  /** Returns false at the first change after which the shards do not balance. */
  private boolean measure(List<Member> all, Store store, Figure figure)
      throws InterruptedException {
    Thread.sleep(Workload.SETTLE_MILLIS);
    DatabaseLoad before = store.load().get();
    boolean settled = balance(all, () -> all.forEach(it -> it.process.say("join")), figure);
    addLoad(figure, "settling", "a shard", store.load().get().since(before, count));
    figure.beside("lost while settling", "leaderships").add(lost(all));
    if (!settled) {
      return false;
    }
    measureIdle(all, store, figure);
    List<Member> rest = all.subList(1, MEMBERS);
    ChildProcess first = all.getFirst().process;
    return settleOnly
        || (balance(rest, () -> first.say("drain"), figure.beside("one drains", "ms"))
            && balance(all, () -> first.say("join"), figure.beside("one joins", "ms"))
            && balance(rest, first::crash, figure.beside("one is killed", "ms")));
  }

  private static double lost(List<Member> members) {
    return members.stream().mapToDouble(it -> (double) it.get("status", 3)).sum();
  }

  private void addLoad(Figure figure, String phase, String per, DatabaseLoad load) {
    if (!isMysql()) {
      figure.beside(phase + (inDatabase() ? " commits" : " writes"), per).add(load.commits());
    }
    if (inDatabase()) {
      figure.beside(phase + " WAL", "KiB " + per).add(load.walBytes() / 1024);
    }
    if (startsDatabase || isMysql()) {
      figure.beside(phase + " statements", per).add(load.statements());
    }
  }

  /** Over whole renewal intervals, because a member renews all of its shards together. */
  private void measureIdle(List<Member> members, Store store, Figure figure)
      throws InterruptedException {
    long renewalMillis = LeaseTimings.ofTtl(ttl).renewal().toMillis();
    DatabaseLoad before = store.load().get();
    long startNanos = System.nanoTime();
    Thread.sleep((MIN_IDLE.toMillis() + renewalMillis - 1) / renewalMillis * renewalMillis);
    DatabaseLoad after = store.load().get();
    addLoad(
        figure, "idle", "a second", after.since(before, (System.nanoTime() - startNanos) / 1e9));
    members.forEach(it -> it.process.say("cost"));
    require("the members answered", () -> members.stream().allMatch(it -> it.has("cost")));
    for (Member member : members) {
      figure.beside("per member", "threads").add((double) member.get("cost", 0));
      figure.beside("heap per member", "MiB").add(member.get("cost", 1) / (1024.0 * 1024));
    }
    if (inDatabase()) {
      long others =
          isMysql()
              ? status(store.uri(), "Threads_connected") - 1
              : query(
                  store.uri(),
                  "SELECT count(*) - 1 FROM pg_stat_activity WHERE backend_type = 'client backend'");
      figure.beside("all members", "connections").add((double) others);
    }
  }

  private static long logEntries(String uri) {
    try (Coordinator coordinator = Coordinators.connect(uri, ClientConfig.ofThisProcess())) {
      return coordinator.nodes().stream()
          .flatMap(it -> it.view().stream())
          .mapToLong(it -> it.lastCommitted())
          .max()
          .orElseThrow(() -> new IllegalStateException("no node answered"));
    }
  }

  private static long status(String url, String variable) {
    return query(url, "SHOW GLOBAL STATUS LIKE '" + variable + "'");
  }

  /** The last column of the first row. */
  private static long query(String url, String sql) {
    try (Connection connection = BenchSchema.database(url).getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      return rows.next() ? rows.getLong(rows.getMetaData().getColumnCount()) : 0;
    } catch (SQLException e) {
      throw new IllegalStateException("a query failed with SQL state " + e.getSQLState(), e);
    }
  }

  /** Adds the time from the change until these members own all shards, and all of them know it. */
  private boolean balance(List<Member> members, Runnable change, Figure figure)
      throws InterruptedException {
    long startNanos = System.nanoTime();
    change.run();
    if (!await(limit, () -> isBalanced(members))) {
      figure.addNever();
      return false;
    }
    figure.addNanos(System.nanoTime() - startNanos);
    return true;
  }

  private boolean isBalanced(List<Member> members) {
    LongSummaryStatistics owned =
        members.stream().mapToLong(it -> it.get("status", 1)).summaryStatistics();
    return owned.getSum() == count
        && owned.getMax() - owned.getMin() <= 1
        && members.stream()
            .allMatch(it -> it.get("status", 0) == members.size() && it.get("status", 2) == 0);
  }

  static void require(String what, BooleanSupplier condition) throws InterruptedException {
    if (!await(TIMEOUT, condition)) {
      throw new IllegalStateException(TIMEOUT.toSeconds() + " s passed before " + what);
    }
  }

  private static boolean await(Duration timeout, BooleanSupplier condition)
      throws InterruptedException {
    long startNanos = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - startNanos > timeout.toNanos()) {
        return false;
      }
      Thread.sleep(10);
    }
    return true;
  }

  /** A process, and the last line of each kind that it printed. */
  private static final class Member {
    private final Map<String, String[]> lines = new ConcurrentHashMap<>();
    private final ChildProcess process;

    Member(ChildProcesses children, String name, List<String> mainAndArgs, String uri) {
      process =
          children.java(
              name,
              MEMBER_JVM_OPTIONS,
              mainAndArgs,
              line -> {
                String[] fields = line.split(" ", -1);
                lines.put(fields[0], fields);
              });
      process.say(uri);
    }

    boolean has(String kind) {
      return lines.containsKey(kind);
    }

    long get(String kind, int field) {
      return Long.parseLong(Objects.requireNonNull(lines.get(kind))[field + 1]);
    }
  }

  /**
   * Only describes the settings, because the benchmark starts its own processes.
   *
   * @param pool that of the fence; empty without a fence
   */
  record Settings(int members, String pool, Duration ttl, boolean fastFailover)
      implements ComparedSystem {
    @Override
    public String name() {
      return "incumbent";
    }

    @Override
    public SortedMap<String, String> settings() {
      SortedMap<String, String> settings = new TreeMap<>();
      settings.put("members", members + " JVMs, " + String.join(" ", MEMBER_JVM_OPTIONS));
      settings.put(
          "session",
          "time to live " + JobSchedule.text(ttl) + (fastFailover ? ", fast failover" : ""));
      settings.put("fence", pool.isEmpty() ? "none" : "the JDBC fence, on " + pool);
      return settings;
    }

    @Override
    public Deployment open(Path directory) {
      throw new UnsupportedOperationException("shards have members, not candidates");
    }

    @Override
    public SystemServers servers(ChildProcesses children, Path directory) {
      return new IncumbentSystem().servers(children, directory);
    }
  }
}
