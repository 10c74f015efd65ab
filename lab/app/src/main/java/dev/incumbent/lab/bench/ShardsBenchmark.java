package dev.incumbent.lab.bench;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Revocation;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.Figure;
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
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Five member processes divide shards, idle, lose one by a drain, get it back, and lose one by a
 * crash.
 *
 * @param database the user's PostgreSQL, with the JDBC fence; else the built-in cluster, unfenced
 */
record ShardsBenchmark(int count, Optional<String> database) implements BenchmarkProcedure {
  private static final int MEMBERS = 5;
  private static final long IDLE_SECONDS = 6;
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  static Benchmark of(String word, int count, Optional<String> database) {
    return new Benchmark(
        word,
        "five members start together, to all know that %,d shards are balanced".formatted(count),
        MeasuredUnit.MILLIS,
        new Benchmark.Runs(3, 50, 0),
        new ShardsBenchmark(count, database),
        Benchmark.PeerSettings.NONE);
  }

  /**
   * The same benchmark in that database.
   *
   * @throws CommandFailedException if it is not PostgreSQL, as bad input
   */
  Benchmark at(String word, String url) {
    if (!url.startsWith("jdbc:postgresql:")) {
      throw CommandFailedException.badInput(
          "bench shards --coordinator needs PostgreSQL. Give a jdbc:postgresql: URL, or leave the"
              + " option out to measure the built-in cluster.");
    }
    return of(word, count, Optional.of(url));
  }

  @Override
  public ComparedSystem ours() {
    return new Settings(database.isPresent());
  }

  @Override
  public List<String> take(BenchmarkRun benchmarkRun) throws InterruptedException {
    for (int run = 0; run < benchmarkRun.runs(); run++) {
      Path directory = createDirectory(benchmarkRun.folder().resolve("run-" + run));
      String schema = "incumbent_bench_" + Long.toHexString(ThreadLocalRandom.current().nextLong());
      database.ifPresent(it -> DatabaseCrashBenchmark.execute(it, "CREATE SCHEMA " + schema));
      ChildProcesses children = new ChildProcesses(directory);
      Runnable cleanUp =
          () -> {
            children.close();
            String drop = "DROP SCHEMA IF EXISTS " + schema + " CASCADE";
            database.ifPresent(it -> DatabaseCrashBenchmark.execute(it, drop));
          };
      benchmarkRun.opened().accept(cleanUp);
      try {
        String uri = database.isPresent() ? database.get() : startCluster(children, directory);
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
          members.add(new Member(children, "m" + i, arguments(schema), uri));
        }
        await("the members started", () -> members.stream().allMatch(it -> it.has("status")));
        measure(members, uri, benchmarkRun.figure());
      } finally {
        cleanUp.run();
      }
    }
    return List.of();
  }

  private static Path createDirectory(Path path) {
    try {
      return Files.createDirectories(path);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<String> arguments(String schema) {
    return Stream.concat(
            Stream.of(ShardsBenchMember.class.getName(), Integer.toString(count)),
            database.map(it -> schema).stream())
        .toList();
  }

  private static String startCluster(ChildProcesses children, Path directory)
      throws InterruptedException {
    SystemServers servers = new OurSystem().servers(children, directory);
    servers.start();
    return servers.endpoints();
  }

  private void measure(List<Member> all, String uri, Figure figure) throws InterruptedException {
    Thread.sleep(Workload.SETTLE_MILLIS);
    figure.addNanos(balance(all, () -> all.forEach(it -> it.process.say("join"))));
    measureIdle(all, uri, figure);
    List<Member> rest = all.subList(1, MEMBERS);
    ChildProcess first = all.get(0).process;
    figure.beside("one drains", "ms").addNanos(balance(rest, () -> first.say("drain")));
    figure.beside("one joins", "ms").addNanos(balance(all, () -> first.say("join")));
    figure.beside("one is killed", "ms").addNanos(balance(rest, first::crash));
  }

  private void measureIdle(List<Member> members, String uri, Figure figure)
      throws InterruptedException {
    long writes = writes(uri);
    long startNanos = System.nanoTime();
    Thread.sleep(IDLE_SECONDS * 1_000);
    figure
        .beside("idle writes", "a second")
        .add((writes(uri) - writes) * 1e9 / (System.nanoTime() - startNanos));
    members.forEach(it -> it.process.say("cost"));
    await("the members answered", () -> members.stream().allMatch(it -> it.has("cost")));
    for (Member member : members) {
      figure.beside("per member", "threads").add((double) member.get("cost", 0));
      figure.beside("heap per member", "MiB").add(member.get("cost", 1) / (1024.0 * 1024));
    }
    if (database.isPresent()) {
      long others =
          query(
              uri,
              "SELECT count(*) - 1 FROM pg_stat_activity WHERE backend_type = 'client backend'");
      figure.beside("all members", "connections").add((double) others);
    }
  }

  /** Write transactions of the database, or entries of the cluster's log. */
  private long writes(String uri) {
    if (database.isPresent()) {
      return query(uri, "SELECT txid_snapshot_xmax(txid_current_snapshot())");
    }
    try (Coordinator coordinator = Coordinators.connect(uri, ClientConfig.ofThisProcess())) {
      return coordinator.nodes().stream()
          .flatMap(it -> it.view().stream())
          .mapToLong(it -> it.lastCommitted())
          .max()
          .orElseThrow(() -> new IllegalStateException("no node answered"));
    }
  }

  private static long query(String url, String sql) {
    try (Connection connection = DatabaseCandidate.database(url).getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      return rows.next() ? rows.getLong(1) : 0;
    } catch (SQLException e) {
      throw new IllegalStateException("a query failed with SQL state " + e.getSQLState(), e);
    }
  }

  /** The time from the change until these members own all shards, and all of them know it. */
  private long balance(List<Member> members, Runnable change) throws InterruptedException {
    long startNanos = System.nanoTime();
    change.run();
    await(
        "the shards were balanced",
        () -> {
          LongSummaryStatistics owned =
              members.stream().mapToLong(it -> it.get("status", 1)).summaryStatistics();
          return owned.getSum() == count
              && owned.getMax() - owned.getMin() <= 1
              && members.stream()
                  .allMatch(
                      it -> it.get("status", 0) == members.size() && it.get("status", 2) == 0);
        });
    return System.nanoTime() - startNanos;
  }

  private static void await(String what, BooleanSupplier condition) throws InterruptedException {
    long startNanos = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - startNanos > PATIENCE.toNanos()) {
        throw new IllegalStateException(PATIENCE.toSeconds() + " s passed before " + what);
      }
      Thread.sleep(10);
    }
  }

  /** A process, and the last line of each kind that it printed. */
  private static final class Member {
    private final Map<String, String[]> lines = new ConcurrentHashMap<>();
    private final ChildProcess process;

    Member(ChildProcesses children, String name, List<String> call, String uri) {
      process =
          children.java(
              name,
              OurSystem.CANDIDATE_VM,
              call,
              line -> {
                String[] words = line.split(" ", -1);
                lines.put(words[0], words);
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

  /** The benchmark starts its own processes. */
  private record Settings(boolean inDatabase) implements ComparedSystem {
    @Override
    public String name() {
      return "incumbent";
    }

    @Override
    public SortedMap<String, String> settings() {
      SortedMap<String, String> settings = new TreeMap<>();
      settings.put("members", MEMBERS + " JVMs, " + String.join(" ", OurSystem.CANDIDATE_VM));
      settings.put(
          "session",
          OurSystem.session(inDatabase ? Revocation.ON_SUSPICION : Revocation.AFTER_LEASE));
      settings.put(
          "fence",
          inDatabase ? "the JDBC fence, on a pool of " + ShardsBenchMember.FENCE_POOL : "none");
      return settings;
    }

    @Override
    public Deployment open(Path directory) {
      throw new UnsupportedOperationException("shards have members, not candidates");
    }

    @Override
    public SystemServers servers(ChildProcesses children, Path directory) {
      return new OurSystem().servers(children, directory);
    }
  }
}
