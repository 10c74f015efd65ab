package dev.incumbent.lab.peers;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Counts the requests that two idle candidates send to each coordinator, with that server's usual
 * election mechanism and with Incumbent. The servers run concurrently. Each counts its own
 * requests, so it serves one pair of candidates at a time.
 */
final class IdleRequests {
  private static final Path DIRECTORY = Path.of("target", "coordinators").toAbsolutePath();
  private static final List<String> MODULES = List.of("etcd", "zookeeper", "kubernetes");
  private static final int MANY = 100;

  /** Long enough for the second candidate to start, and to join all elections. */
  private static final long SETTLE_SECONDS = 20;

  private final long seconds;
  private final List<AutoCloseable> resources = new CopyOnWriteArrayList<>();

  private IdleRequests(long seconds) {
    this.seconds = seconds;
  }

  /** Takes the seconds of each count, and the coordinators' modules (default: all three). */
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
    List<Callable<String>> rows = modules.stream().map(this::row).toList();
    Files.createDirectories(DIRECTORY);
    long minutes = (3 * (SETTLE_SECONDS + seconds) + 59) / 60;
    System.err.println("This takes about " + minutes + " min.");
    System.out.println("| requests per minute | its own recipe | Incumbent | in 100 elections |");
    System.out.println("|---|---|---|---|");
    for (Future<String> row : Executors.newCachedThreadPool().invokeAll(rows)) {
      System.out.println(row.get());
    }
  }

  private Callable<String> row(String module) {
    return switch (module) {
      case "etcd" -> this::etcd;
      case "zookeeper" -> this::zooKeeper;
      case "kubernetes" -> this::kubernetes;
      default ->
          throw new IllegalArgumentException(
              "Requests cannot be counted on '" + module + "'. Use etcd, zookeeper or kubernetes.");
    };
  }

  private String etcd() throws Exception {
    var started =
        CoordinatorServer.start("etcd", "dev.incumbent.testing.EtcdServer", "begin", log("etcd"));
    if (started.isEmpty()) {
      return "| etcd | – | – | – |";
    }
    CoordinatorServer server = started.get();
    return measure(
        "etcd",
        "etcd",
        server,
        () -> RequestCounts.ofEtcd(server),
        CoordinatorTimes.etcdCandidate(server));
  }

  private String zooKeeper() throws Exception {
    CoordinatorServer server = CoordinatorServer.startZooKeeper(DIRECTORY, log("zookeeper"));
    return measure(
        "ZooKeeper",
        "zookeeper",
        server,
        () -> RequestCounts.ofZooKeeper(server),
        CoordinatorTimes.zooKeeperCandidate(server));
  }

  private String kubernetes() throws Exception {
    var started =
        CoordinatorServer.start(
            "kubernetes",
            "dev.incumbent.coordinators.kubernetes.ApiServer",
            "begin",
            log("kubernetes"));
    if (started.isEmpty()) {
      return "| Kubernetes | – | – | – |";
    }
    CoordinatorServer server = started.get();
    return measure(
        "Kubernetes",
        "kubernetes",
        server,
        () -> RequestCounts.ofKubernetes(server),
        CoordinatorTimes.elector(server));
  }

  private String measure(
      String title,
      String module,
      CoordinatorServer server,
      Callable<Long> requests,
      CandidatePair.Command recipe)
      throws Exception {
    resources.add(server);
    var commands = List.of(recipe, incumbent(module, server, 1), incumbent(module, server, MANY));
    String[] cells = new String[commands.size()];
    for (int i = 0; i < cells.length; i++) {
      // Each server starts with another column, so that only one has many elections at a time.
      int column = (i + cells.length - 1 - MODULES.indexOf(module)) % cells.length;
      try (var pair = new CandidatePair(commands.get(column), "idle" + column, log(module))) {
        resources.add(pair);
        cells[column] = count(pair, requests);
        resources.remove(pair);
      }
    }
    return "| " + title + " | " + String.join(" | ", cells) + " |";
  }

  private String count(CandidatePair pair, Callable<Long> requests) throws Exception {
    TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
    long before = requests.call();
    long startNanos = System.nanoTime();
    TimeUnit.SECONDS.sleep(seconds);
    double count = requests.call() - before;
    long perMinute = Math.round(count * 60e9 / (System.nanoTime() - startNanos));
    return pair.isUnchanged() ? Long.toString(perMinute) : "not idle: the leader changed";
  }

  private static CandidatePair.Command incumbent(
      String module, CoordinatorServer server, int elections) {
    return (election, name) ->
        CoordinatorServer.java(
            "coordinators/" + module,
            IncumbentCandidate.class.getName(),
            server.url(),
            name,
            election,
            Integer.toString(elections));
  }

  private static Path log(String module) {
    return DIRECTORY.resolve("idle-" + module + ".log");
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
