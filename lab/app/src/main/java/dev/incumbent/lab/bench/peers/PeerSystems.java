package dev.incumbent.lab.bench.peers;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.lab.bench.deployment.BenchProcesses;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.driver.Benchmark;
import dev.incumbent.lab.servers.ServerBinaries;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/**
 * Creates the peers that {@code --against} names. They require a source checkout and installed
 * servers.
 */
public final class PeerSystems {
  /** The system property in which the launcher passes the jar with the peers' clients. */
  private static final String JAR_PROPERTY = "incumbent.peers";

  private static final String ETCD = "etcd";
  private static final String ZOOKEEPER = "zookeeper";
  private static final List<String> NAMES = List.of(ETCD, ZOOKEEPER);

  /** ZooKeeper's own sample configuration. */
  private static final List<String> SAMPLE_CONFIG =
      List.of("tickTime=2000", "initLimit=10", "syncLimit=5");

  /** ZooKeeper's fastest failure detection: a session lasts at least two ticks. */
  private static final List<String> SHORT_TICKS =
      List.of("tickTime=200", "initLimit=50", "syncLimit=25");

  /** etcd's fastest failure detection: a lease lasts at least 1.5 election timeouts. */
  private static final List<String> SHORT_TIMEOUTS =
      List.of("--heartbeat-interval=50", "--election-timeout=500");

  /** The suffix that selects only the settings with the fastest failure detection. */
  private static final String BEST = "-best";

  private PeerSystems() {}

  /** The jar with the peers' clients. It exists only if this program was started in a checkout. */
  public static Path jar() {
    return Path.of(System.getProperty(JAR_PROPERTY, ""));
  }

  /**
   * Returns the named peers, without duplicates and in the given order. If the benchmark depends on
   * failure detection, each is followed by its tuned variant.
   *
   * @param jar the jar with their candidates and clients, which may be missing
   * @throws CommandFailedException as bad input, if a peer is unknown or unavailable
   */
  public static List<ComparedSystem> require(
      Benchmark benchmark, List<String> names, Map<String, String> environment, Path jar) {
    List<String> baseNames = names.stream().map(name -> name.replaceFirst(BEST + "$", "")).toList();
    baseNames.forEach(name -> requireAllowed(benchmark, name));
    if (names.isEmpty()) {
      return List.of();
    }
    requireJar(names, jar);
    if (baseNames.contains(ETCD)) {
      requireEtcd(environment.getOrDefault("PATH", ""));
    }
    List<String> jvmOptions = benchmark.procedure().serverJvmOptions();
    List<ComparedSystem> systems = new ArrayList<>();
    for (String name : new LinkedHashSet<>(names)) {
      if (name.endsWith(BEST)) {
        systems.add(tuned(baseNames.get(names.indexOf(name)), jar, jvmOptions));
        continue;
      }
      systems.add(withDefaults(name, jar, jvmOptions));
      if (benchmark.peerSettings() == Benchmark.PeerSettings.DEFAULT_AND_BEST
          && !names.contains(name + BEST)) {
        systems.add(tuned(name, jar, jvmOptions));
      }
    }
    return List.copyOf(systems);
  }

  /** ZooKeeper at its default settings. */
  public static ComparedSystem zooKeeper(Path jar) {
    return withDefaults(ZOOKEEPER, jar, BenchProcesses.SERVER_JVM_OPTIONS);
  }

  private static void requireAllowed(Benchmark benchmark, String name) {
    if (!NAMES.contains(name)) {
      throw CommandFailedException.badInput(
          "--against '" + name + "' is rejected; expected " + String.join(", ", NAMES));
    }
    if (benchmark.peerSettings() == Benchmark.PeerSettings.NONE) {
      throw CommandFailedException.badInput(
          "--against '"
              + name
              + "' is refused: "
              + benchmark.name()
              + " is measured of ours alone");
    }
    if (benchmark.peerSettings() == Benchmark.PeerSettings.ETCD_ONLY && !name.equals(ETCD)) {
      throw CommandFailedException.badInput(
          "--against '"
              + name
              + "' is refused: nobody can ask its clients for "
              + benchmark.name()
              + "; allowed "
              + ETCD);
    }
  }

  /**
   * etcd has no default lease, so this uses that of its command line. Curator has a default session
   * timeout.
   */
  private static ComparedSystem withDefaults(String name, Path jar, List<String> jvmOptions) {
    return name.equals(ETCD)
        ? new EtcdSystem(jar, name, 60, List.of())
        : new ZooKeeperSystem(jar, name, 60_000, SAMPLE_CONFIG, jvmOptions);
  }

  private static ComparedSystem tuned(String name, Path jar, List<String> jvmOptions) {
    return name.equals(ETCD)
        ? new EtcdSystem(jar, name + BEST, 1, SHORT_TIMEOUTS)
        : new ZooKeeperSystem(jar, name + BEST, 400, SHORT_TICKS, jvmOptions);
  }

  private static void requireJar(List<String> names, Path jar) {
    if (!Files.isRegularFile(jar)) {
      throw CommandFailedException.badInput(
          "--against '"
              + String.join(",", names)
              + "' is refused: this jar ships nobody else's client;"
              + " allowed in a checkout, by ./incumbent");
    }
  }

  private static void requireEtcd(String path) {
    if (ServerBinaries.findOnPath("etcd", path).isPresent()) {
      return;
    }
    throw CommandFailedException.badInput(
        "--against 'etcd' is refused: no etcd on the PATH; on Debian: apt-get install etcd-server");
  }
}
