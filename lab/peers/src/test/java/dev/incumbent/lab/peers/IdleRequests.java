package dev.incumbent.lab.peers;

import dev.incumbent.lab.peers.IdleSystem.Cost;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Counts the requests, writes and log bytes that three idle replicas cause in 1 and 100 elections:
 * with the server's usual recipe, an earlier release, no shared renewals and the default settings.
 * All systems run at the same time, each on its own server, whose counters it reads. Only those
 * that are busy with 100 elections take turns, for a quarter of the time, because together they
 * would overload a small machine.
 *
 * <p>An API server is too heavy for that, so Kubernetes gets one server, and one pair of candidates
 * at a time.
 */
final class IdleRequests {
  private static final Path DIRECTORY = Path.of("target", "coordinators").toAbsolutePath();
  private static final List<String> MODULES = List.of("etcd", "zookeeper", "jdbc", "kubernetes");
  private static final int MANY = 100;

  /** Long enough for the standbys to join all elections, and for records to become quiescent. */
  private static final long SETTLE_SECONDS = 20;

  private final long seconds;
  private final Optional<Baseline> baseline = Baseline.fromEnvironment();
  private final List<AutoCloseable> resources = new CopyOnWriteArrayList<>();
  private final List<IdleSystem> systems = new ArrayList<>();

  private IdleRequests(long seconds) {
    this.seconds = seconds;
  }

  /** Takes the seconds of each count, and the coordinators' modules (default: all). */
  public static void main(String[] args) throws Exception {
    IdleRequests benchmark = new IdleRequests(Long.parseLong(args[0]));
    Runtime.getRuntime().addShutdownHook(new Thread(benchmark::closeAll));
    int code = 1;
    try {
      benchmark.run(args.length > 1 ? List.of(args).subList(1, args.length) : MODULES);
      code = 0;
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage());
    } catch (Exception e) {
      System.err.println("The benchmark failed: " + e + ". The logs are in " + DIRECTORY + ".");
    }
    System.exit(code);
  }

  private void run(List<String> modules) throws Exception {
    if (!MODULES.containsAll(modules)) {
      throw new IllegalArgumentException(
          "Requests cannot be counted on all of " + modules + ". Choose from " + MODULES + ".");
    }
    Files.createDirectories(DIRECTORY);
    addSystems(modules);
    if (!systems.isEmpty()) {
      countAll();
    }
    if (modules.contains("kubernetes")) {
      countKubernetes();
    }
  }

  private void addSystems(List<String> modules) throws Exception {
    if (modules.contains("etcd")) {
      addRecipe("etcd, jetcd", "etcd", CountingServer::etcd);
      addIncumbent("etcd", "etcd", CountingServer::etcd);
    }
    if (modules.contains("zookeeper")) {
      Callable<CountingServer> start = () -> CountingServer.zooKeeper(DIRECTORY, log("zookeeper"));
      addRecipe("ZooKeeper, Curator", "zookeeper", start);
      addIncumbent("ZooKeeper", "zookeeper", start);
    }
    if (modules.contains("jdbc")) {
      addIncumbent("PostgreSQL", "jdbc", CountingServer::postgres);
    }
  }

  /** At the recipe's usual TTL, and at Incumbent's. */
  private void addRecipe(String title, String module, Callable<CountingServer> start)
      throws Exception {
    String main = IdleRecipes.class.getName();
    for (String ttl : List.of("60", "5")) {
      add(
          title + ", TTL " + ttl + " s",
          Cost.LOW,
          start,
          it -> CoordinatorServer.java("lab/peers", main, module, "127.0.0.1:" + it.port(), ttl));
    }
  }

  private void addIncumbent(String title, String module, Callable<CountingServer> start)
      throws Exception {
    boolean batches = module.equals("jdbc");
    Cost cost = batches ? Cost.LOW : Cost.HIGH;
    if (baseline.isPresent()) {
      add(title + ", baseline", cost, start, it -> baseline.get().run(incumbent(module, it, true)));
    }
    add(title + ", without shared renewals", cost, start, it -> incumbent(module, it, false));
    add(
        title + ", default",
        batches ? Cost.LOW : Cost.HIGH_AT_FIRST,
        start,
        it -> incumbent(module, it, true));
  }

  private static List<String> incumbent(String module, CountingServer server, boolean shares) {
    return CoordinatorServer.java(
        "coordinators/" + module,
        IdleIncumbent.class.getName(),
        server.url(),
        Boolean.toString(shares));
  }

  /** Starts one system at a time, so that the load of starting costs no system its lease. */
  private void add(
      String title,
      Cost cost,
      Callable<CountingServer> start,
      Function<CountingServer, List<String>> command)
      throws Exception {
    CountingServer server = start.call();
    resources.add(server.stop());
    Path log = log(title.replaceAll("\\W+", "-"));
    IdleSystem system = new IdleSystem(title, cost, server, command.apply(server), log);
    resources.add(system);
    systems.add(system);
    long _ = system.join(1);
  }

  private void countAll() throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    for (int elections : List.of(1, MANY)) {
      System.err.println("Counting with " + elections + " election(s).");
      List<Future<Boolean>> counts = new ArrayList<>();
      // In reverse order, shared renewals are counted while the others take their turns.
      for (int i = systems.size() - 1; i >= 0; i--) {
        IdleSystem system = systems.get(i);
        Cost cost = elections == MANY ? system.cost() : Cost.LOW;
        long _ = system.join(elections);
        if (cost != Cost.LOW) {
          TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
        }
        if (cost == Cost.HIGH) {
          system.count(elections, Math.max(1, seconds / 4));
          system.close();
        } else {
          long delay = cost == Cost.LOW ? SETTLE_SECONDS : 0;
          counts.add(threads.submit(() -> countAfter(delay, system, elections)));
        }
      }
      for (Future<Boolean> count : counts) {
        var _ = count.get();
      }
    }
    System.out.println("| requests/min; writes/min; MB of log/day | 1 election | 100 |");
    System.out.println("|---|---|---|");
    systems.forEach(it -> System.out.println(it.row()));
    closeAll();
  }

  private boolean countAfter(long delaySeconds, IdleSystem system, int elections) throws Exception {
    TimeUnit.SECONDS.sleep(delaySeconds);
    system.count(elections, seconds);
    if (elections == MANY) {
      system.close();
    }
    return true;
  }

  private void countKubernetes() throws Exception {
    String type = "dev.incumbent.coordinators.kubernetes.ApiServer";
    var started = CoordinatorServer.start("kubernetes", type, "begin", log("kubernetes"));
    if (started.isEmpty()) {
      return;
    }
    CoordinatorServer server = started.get();
    resources.add(server);
    List<String> cells = new ArrayList<>();
    for (var command :
        List.of(CoordinatorTimes.elector(server), candidate(server, 1), candidate(server, MANY))) {
      try (var pair = new CandidatePair(command, "idle" + cells.size(), log("kubernetes"))) {
        resources.add(pair);
        cells.add(count(pair, server));
        resources.remove(pair);
      }
    }
    System.out.println(
        "\n| requests/min of two replicas | fabric8 | Incumbent | in 100 elections |");
    System.out.println("|---|---|---|---|");
    System.out.println("| Kubernetes | " + String.join(" | ", cells) + " |");
  }

  private String count(CandidatePair pair, CoordinatorServer server) throws Exception {
    TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
    long before = RequestCounts.ofKubernetes(server);
    long startNanos = System.nanoTime();
    TimeUnit.SECONDS.sleep(seconds);
    double count = RequestCounts.ofKubernetes(server) - before;
    long perMinute = Math.round(count * 60e9 / (System.nanoTime() - startNanos));
    return pair.isUnchanged() ? Long.toString(perMinute) : "not idle: the leader changed";
  }

  private static CandidatePair.Command candidate(CoordinatorServer server, int elections) {
    return (election, name) ->
        CoordinatorServer.java(
            "coordinators/kubernetes",
            IncumbentCandidate.class.getName(),
            server.url(),
            name,
            election,
            Integer.toString(elections));
  }

  private static Path log(String name) {
    return DIRECTORY.resolve("idle-" + name + ".log");
  }

  /** Closes the candidates before their servers. */
  private synchronized void closeAll() {
    while (!resources.isEmpty()) {
      try {
        resources.remove(resources.size() - 1).close();
      } catch (Exception e) {
        System.err.println("something may still run: " + e);
      }
    }
  }
}
