package dev.incumbent.lab.peers;

import dev.incumbent.fence.jdbc.DriverDataSource;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.testing.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Freezes each coordinator for a minute, and measures the longest gap in its leaders' writes to
 * another server. Then it kills each leader, and measures the failover with the same settings.
 *
 * <p>All systems run concurrently, because they mostly wait. Each has an election of its own, and
 * no process starts between the start of the outage and the end of the last failover.
 */
final class OutageGaps {
  private static final Path DIRECTORY = Path.of("target", "coordinators").toAbsolutePath();
  private static final List<String> MODULES = List.of("etcd", "zookeeper", "consul", "kubernetes");
  private static final long OUTAGE_MILLIS = 60_000;

  /** Long enough for the standbys to start and campaign. */
  private static final long SETTLE_MILLIS = 20_000;

  /** How long writes are watched after the outage, at least. */
  private static final long RECOVERY_MILLIS = 20_000;

  private static final long RECOVERY_TIMEOUT_MILLIS = 150_000;

  /** One row of the table. */
  private record Contender(
      String title,
      String election,
      CandidatePair pair,
      Spread during,
      Spread after,
      Spread crashes) {}

  private final List<AutoCloseable> resources = new CopyOnWriteArrayList<>();
  private final List<CoordinatorServer> servers = new CopyOnWriteArrayList<>();
  private final ExecutorService executor = Executors.newCachedThreadPool();
  private final String ledgerUrl;

  private OutageGaps(PostgresServer ledger) {
    resources.add(ledger::destroy);
    ledgerUrl = ledger.url();
  }

  /** Takes the number of runs, and the coordinators' modules (default: all four). */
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
      OutageGaps benchmark = new OutageGaps(PostgresServer.begin());
      Runtime.getRuntime().addShutdownHook(new Thread(benchmark::closeAll));
      benchmark.run(Integer.parseInt(args[0]), modules);
      code = 0;
    } catch (Exception e) {
      System.err.println("The benchmark failed: " + e + ". The logs are in " + DIRECTORY + ".");
    }
    System.exit(code);
  }

  private void run(int runs, List<String> modules) throws Exception {
    System.err.println("This takes about " + (1 + 3 * runs) + " min.");
    createLedger();
    List<Contender> contenders =
        forAll(modules, this::start).stream().flatMap(List::stream).toList();
    for (int run = 0; run < runs && !contenders.isEmpty(); run++) {
      var _ = forAll(contenders, it -> it.pair().settle(SETTLE_MILLIS));
      measureOutage(contenders);
      List<Long> nanos = forAll(contenders, it -> it.pair().crash(0));
      for (int i = 0; i < nanos.size(); i++) {
        contenders.get(i).crashes().add(nanos.get(i));
      }
    }
    System.out.println("| coordinator | elected by | gap in the outage | gap after it | crash |");
    System.out.println("|---|---|---|---|---|");
    for (Contender it : contenders) {
      System.out.printf(
          "| %s | %s | %s | %s |%n",
          it.title(), it.during().text(runs), it.after().text(runs), it.crashes().text(runs));
    }
  }

  private void createLedger() throws SQLException {
    DriverDataSource database = new DriverDataSource(ledgerUrl, "postgres", "");
    FencedDataSource.of(database).create();
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(LedgerWriter.DDL);
    }
  }

  private void measureOutage(List<Contender> contenders) throws Exception {
    // Some electors renew only every 20 s, so the outage starts at a random point of that.
    Thread.sleep(ThreadLocalRandom.current().nextLong(SETTLE_MILLIS));
    var _ = forAll(contenders, it -> awaitWriteAfter(it, System.currentTimeMillis()));
    signalServers("STOP");
    long frozenMillis = System.currentTimeMillis();
    Thread.sleep(OUTAGE_MILLIS);
    long thawedMillis = System.currentTimeMillis();
    signalServers("CONT");
    Thread.sleep(RECOVERY_MILLIS);
    for (Contender contender : contenders) {
      WriteTimes times = awaitWriteAfter(contender, thawedMillis + RECOVERY_MILLIS);
      long lastMillis = times.millis().getLast();
      contender.during().add(nanos(times.longestGapMillis(frozenMillis, thawedMillis)));
      contender.after().add(nanos(times.longestGapMillis(thawedMillis, lastMillis)));
    }
  }

  private static long nanos(long millis) {
    return TimeUnit.MILLISECONDS.toNanos(millis);
  }

  private WriteTimes awaitWriteAfter(Contender contender, long millis) throws Exception {
    while (System.currentTimeMillis() < millis + RECOVERY_TIMEOUT_MILLIS) {
      WriteTimes times = WriteTimes.read(ledgerUrl, contender.election());
      if (times.hasWriteAfter(millis)) {
        return times;
      }
      Thread.sleep(500);
    }
    throw new IllegalStateException("no leader of '" + contender.election() + "' writes");
  }

  private void signalServers(String name) throws IOException, InterruptedException {
    for (CoordinatorServer server : servers) {
      CandidateProcess.signal(server.process(), name);
    }
  }

  /** Starts a server and its two contenders. Returns none if the server is not installed. */
  private List<Contender> start(String module) throws Exception {
    Optional<CoordinatorServer> started = startServer(module);
    if (started.isEmpty()) {
      return List.of();
    }
    CoordinatorServer server = started.get();
    resources.add(server);
    servers.add(server);
    CandidatePair.Command incumbent =
        (election, name) ->
            CoordinatorServer.java(
                "coordinators/" + module,
                SurvivingCandidate.class.getName(),
                server.url(),
                name,
                election);
    Contender ours = start(module + " | Incumbent", module + "-incumbent", withLedger(incumbent));
    String election = module + "-recipe";
    return List.of(
        ours,
        switch (module) {
          case "etcd" ->
              start(
                  "| jetcd's Election",
                  election,
                  withLedger(CoordinatorTimes.etcdCandidate(server)));
          case "zookeeper" ->
              start(
                  "| Curator's LeaderLatch",
                  election,
                  withLedger(CoordinatorTimes.zooKeeperCandidate(server)));
          case "consul" -> start("| `consul lock`", election, consulLock(server, election));
          default ->
              start(
                  "| fabric8's LeaderElector",
                  election,
                  withLedger(CoordinatorTimes.elector(server)));
        });
  }

  private Contender start(String title, String election, CandidatePair.Command command)
      throws IOException, InterruptedException {
    CandidatePair pair = new CandidatePair(command, election, log(election));
    resources.add(pair);
    return new Contender(title, election, pair, new Spread(), new Spread(), new Spread());
  }

  private static Optional<CoordinatorServer> startServer(String module) throws Exception {
    if (module.equals("zookeeper")) {
      return Optional.of(CoordinatorServer.startZooKeeper(DIRECTORY, log(module)));
    }
    String type =
        switch (module) {
          case "etcd" -> "dev.incumbent.testing.EtcdServer";
          case "consul" -> "dev.incumbent.coordinators.consul.ConsulServer";
          default -> "dev.incumbent.coordinators.kubernetes.ApiServer";
        };
    return CoordinatorServer.start(module, type, "begin", log(module));
  }

  /** Adds the ledger's settings and libraries to the command line of a JVM. */
  private CandidatePair.Command withLedger(CandidatePair.Command java) {
    return (election, name) -> {
      List<String> command = CoordinatorServer.withFence(java.of(election, name));
      command.add(1, "-D" + LedgerWriter.URL + "=" + ledgerUrl);
      command.add(1, "-D" + LedgerWriter.ELECTION + "=" + election);
      return command;
    };
  }

  /** {@code consul lock} exits when it loses its lock or its session, so a loop restarts it. */
  private CandidatePair.Command consulLock(CoordinatorServer server, String election)
      throws IOException {
    String watch = LedgerWriter.insert(election) + " \\watch " + LedgerWriter.PAUSE_MILLIS / 1e3;
    Path script = Files.writeString(DIRECTORY.resolve(election + ".sql"), watch + "\n");
    String work =
        "echo elected; exec psql -Xq '%s' -f '%s' >/dev/null"
            .formatted(ledgerUrl.substring("jdbc:".length()), script);
    String program = Optional.ofNullable(System.getenv("INCUMBENT_TEST_CONSUL")).orElse("consul");
    String loop = "while :; do \"$@\"; sleep 1; done";
    return (_, _) ->
        List.of(
            "sh",
            "-c",
            loop,
            "sh",
            program,
            "lock",
            "-http-addr=" + server.address(),
            election,
            work);
  }

  private interface Task<T, R> {
    R run(T item) throws Exception;
  }

  private <T, R> List<R> forAll(List<T> items, Task<T, R> task) throws Exception {
    List<Callable<R>> calls = items.stream().<Callable<R>>map(it -> () -> task.run(it)).toList();
    List<R> results = new ArrayList<>();
    for (Future<R> result : executor.invokeAll(calls)) {
      results.add(result.get());
    }
    return results;
  }

  private static Path log(String name) {
    return DIRECTORY.resolve("outage-" + name + ".log");
  }

  /** Resumes the servers, and closes the candidates before them. */
  private void closeAll() {
    resources.add(() -> signalServers("CONT"));
    for (int i = resources.size() - 1; i >= 0; i--) {
      try {
        resources.get(i).close();
      } catch (Exception e) {
        System.err.println("something may still run: " + e);
      }
    }
  }
}
