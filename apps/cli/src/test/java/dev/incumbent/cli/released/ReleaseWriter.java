package dev.incumbent.cli.released;

import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.JdbcFence;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.io.File;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * Writes what a version of Incumbent stores, for the tests of later versions: run it with the jar
 * of that version.
 *
 * <pre>
 * cluster PORT FOLDER  three nodes on six loopback ports from PORT, with snapshots and logs
 * database URL FOLDER  elections and fences in an empty database
 * store URI FILE       elections in an empty etcd, ZooKeeper, Consul or Kubernetes namespace
 * </pre>
 *
 * <p>It ends as a crash does: what was held then is still held in what it leaves behind.
 *
 * <p>With that jar as {@code $JAR} (the jar of 0.1 cannot record the completed run of today's
 * {@code Story}):
 *
 * <pre>
 * javac -cp "$JAR" -d classes Story.java ReleaseWriter.java
 * write() { java -cp "$JAR:classes" dev.incumbent.cli.released.ReleaseWriter "$@"; }
 * write cluster 17621 "$PWD"              # cluster.jsonl, and node1 to node3 for cluster.tgz
 * write database "jdbc:sqlite:$PWD/db" .  # database.jsonl becomes sqlite.jsonl, and so on
 * sqlite3 db "VACUUM INTO 'sqlite.db'"
 * write database "jdbc:h2:$PWD/h2;USER=sa" .
 * java -cp "$JAR" org.h2.tools.Script -url "jdbc:h2:$PWD/h2" -user sa -script h2.sql
 * write database 'jdbc:postgresql://127.0.0.1:17651/postgres?user=postgres' .
 * pg_dump -h 127.0.0.1 -p 17651 -U postgres --inserts --no-owner postgres |
 *   grep -v '^\\' &gt;postgresql.sql
 * write store URI STORE.jsonl
 * </pre>
 *
 * <p>{@code STORE.json} is what the store then returned:
 *
 * <pre>
 * etcd://HOST:PORT/incumbent       the array kvs of etcdctl get --from-key '' -w json
 * zookeeper://HOST:PORT/incumbent  the path of each node from there down, with its data in Base64
 * consul://HOST:PORT/incumbent     GET /v1/kv/?recurse
 * kubernetes://default             GET /apis/coordination.k8s.io/v1/namespaces/default/leases
 * redis://HOST:PORT                each key with its string, the members of its sorted set, or its
 *                                  hash with values in Base64
 * mongodb://HOST:PORT/             incumbent_elections, in canonical Extended JSON
 * s3://bucket                      each key with its object in Base64
 * dynamodb://elections             the array Items of a Scan
 * </pre>
 *
 * <p>The one-node cluster, its backup, {@code elections.db} and their JSON files come from the
 * commands {@code server}, {@code run}, {@code put}, {@code pause}, {@code backup}, {@code show}
 * and {@code get}. {@code node.jsonl} comes from a server on a copy of {@code node.tgz}, and lacks
 * {@code index}, because that server had moved on. {@code restored.tgz} comes from these commands,
 * and then {@code kill}:
 *
 * <pre>
 * incumbent restore backup.bin --data restored
 * incumbent server --listen 127.0.0.1:17631 --data restored --bootstrap --max-ttl 1s
 * </pre>
 */
final class ReleaseWriter {
  private static final int NODES = 3;

  /** So that what was held is shown for long after the nodes were started again. */
  private static final Duration CLUSTER_TTL = Duration.ofMinutes(10);

  /** So that what was held can be taken over soon. */
  private static final Duration DATABASE_TTL = Duration.ofSeconds(2);

  private static final Duration STORE_TTL = Duration.ofSeconds(10);

  /** A snapshot is due after 64 MiB of log. */
  private static final int FILLERS = 1_015;

  private static final Bytes FILLER = Bytes.copyOf(new byte[64 << 10]);

  private ReleaseWriter() {}

  public static void main(String[] arguments) throws Exception {
    if (arguments.length == 3 && arguments[0].equals("cluster")) {
      writeCluster(Integer.parseInt(arguments[1]), Path.of(arguments[2]));
    } else if (arguments.length == 3 && arguments[0].equals("database")) {
      writeDatabase(arguments[1], Path.of(arguments[2]));
    } else if (arguments.length == 3 && arguments[0].equals("store")) {
      writeStore(arguments[1], Path.of(arguments[2]));
    } else {
      System.err.println("usage: cluster PORT FOLDER | database URL FOLDER | store URI FILE");
      Runtime.getRuntime().halt(2);
    }
    Runtime.getRuntime().halt(0);
  }

  private static void writeCluster(int port, Path directory) throws Exception {
    List<Node> nodes = start(port, directory);
    String uri = nodes.getFirst().uri();
    Story story = new Story(connect(uri, "one", CLUSTER_TTL), connect(uri, "two", CLUSTER_TTL));
    story.endCleanly();
    story.abandon(Story.fence("ledger", 0));
    Leadership holder = story.hold(Story.fence("post", 9_000));
    for (int i = 0; i < FILLERS; i++) {
      story.put(holder, "filler", FILLER);
    }
    // A new term begins a new file of the log: the snapshot then makes all older ones superfluous.
    nodes.forEach(Node::close);
    start(port, directory);
    while (count(directory, ".md5") < NODES) {
      story.put(holder, "filler", FILLER);
    }
    while (count(directory, "log_0-") > 0) {
      story.put(holder, "filler", Bytes.EMPTY);
      TimeUnit.MILLISECONDS.sleep(100);
    }
    story.put(holder, "filler", Bytes.EMPTY);
    story.failAPromotion();
    story.store(holder);
    story.record(directory.resolve("cluster.jsonl"), Story.KEYS);
  }

  private static List<Node> start(int port, Path directory) throws InterruptedException {
    List<String> peers =
        IntStream.range(0, NODES).mapToObj(i -> "127.0.0.1:" + (port + i)).toList();
    List<Node> nodes = new ArrayList<>();
    for (String address : peers) {
      Path data = directory.resolve("node" + (nodes.size() + 1));
      nodes.add(
          Node.start(
              NodeConfig.of(address, data)
                  .peers(peers)
                  .raftPort(port + NODES + nodes.size())
                  .maxTtl(CLUSTER_TTL)
                  .electionTimeout(Duration.ofSeconds(1), Duration.ofSeconds(2))
                  .bootstrap(true)
                  .build()));
    }
    for (Node node : nodes) {
      if (!node.awaitReady(Duration.ofMinutes(1))) {
        throw new IllegalStateException(node.address() + " is not ready");
      }
    }
    return nodes;
  }

  private static long count(Path directory, String namePart) {
    // Unlike Files.walk, this tolerates the files that the nodes delete meanwhile.
    File[] children = Objects.requireNonNullElse(directory.toFile().listFiles(), new File[0]);
    return Stream.of(children)
        .mapToLong(file -> file.getName().contains(namePart) ? 1 : count(file.toPath(), namePart))
        .sum();
  }

  private static void writeDatabase(String url, Path directory) throws Exception {
    Story story = new Story(connect(url, "one", DATABASE_TTL), connect(url, "two", DATABASE_TTL));
    String cluster = story.endCleanly().space().cluster();
    story.abandon(fence(url, "ledger", new TokenSpace(cluster, Story.LEDGER)));
    story.failAPromotion();
    JdbcFence post = fence(url, "post", new TokenSpace(cluster, Story.BILLING));
    post.move(
        new TokenSpace(cluster, Story.BILLING), OptionalLong.of(9_000), Duration.ofSeconds(10));
    story.hold(post);
    fence(url, "unclaimed", new TokenSpace(cluster, new ElectionName("unclaimed")));
    story.record(directory.resolve("database.jsonl"), List.of());
  }

  private static void writeStore(String uri, Path answers) throws Exception {
    Story story = new Story(connect(uri, "one", STORE_TTL), connect(uri, "two", STORE_TTL));
    story.endCleanly();
    story.abandon(Story.fence("ledger", 0));
    story.failAPromotion();
    story.hold(Story.fence("post", 9_000));
    story.record(answers, List.of());
  }

  private static JdbcFence fence(String url, String scope, TokenSpace space) throws Exception {
    JdbcFence fence = JdbcFence.of(source(url), scope, scope);
    fence.create();
    fence.createScope(space);
    return fence;
  }

  /** Connects anew each time. */
  static DataSource source(String url) {
    return (DataSource)
        Proxy.newProxyInstance(
            ReleaseWriter.class.getClassLoader(),
            new Class<?>[] {DataSource.class},
            (_, method, _) ->
                switch (method.getName()) {
                  case "getConnection" -> DriverManager.getConnection(url);
                  case "toString" -> url;
                  default -> throw new UnsupportedOperationException(method.getName());
                });
  }

  private static Coordinator connect(String uri, String label, Duration ttl) {
    return Coordinators.connect(
        uri, new ClientConfig(LeaseTimings.ofTtl(ttl), label, Optional.of(Duration.ofMinutes(1))));
  }
}
