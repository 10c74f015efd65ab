package dev.incumbent.testing;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Freshness;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures the bytes that a renewal writes to a store, under the first leader and after 20 leaders,
 * for each coordinator's {@code …RenewalCostTest}. A record keeps its recent history, so it grows.
 *
 * <p>Three replicas, named like Kubernetes pods and without metadata, campaign in five elections.
 * The oldest is replaced again and again, as in rolling deployments. Renewals are counted, not
 * timed, so the machine need not be quiet.
 */
public final class AgedElections {
  private static final int COUNT = 5;
  private static final int LEADERS = 20;
  private static final int REPLICAS = 3;
  private static final int RENEWALS = 50;
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final List<ElectionName> ELECTIONS =
      IntStream.range(0, COUNT).mapToObj(i -> new ElectionName("orders-" + i)).toList();

  private final String uri;
  private final Deque<Coordinator> replicas = new ArrayDeque<>();
  private int started;

  private AgedElections(String uri) {
    this.uri = uri;
  }

  /** Prints by how much a renewal raises the server's count of {@code bytes}. */
  public static void printGrowth(String store, String uri, Callable<Long> bytes) throws Exception {
    print(store, uri, elections -> elections.growth(bytes));
  }

  /** Prints the size of a record, for a store that keeps no log. {@code bytes} adds up all. */
  public static void printSize(String store, String uri, Callable<Long> bytes) throws Exception {
    print(store, uri, _ -> bytes.call() / COUNT);
  }

  /** Adds up the matching files below a directory, without the zeros that they preallocate. */
  public static long usedBytes(Path directory, String namePattern) throws IOException {
    long sum = 0;
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (file.getFileName().toString().matches(namePattern)) {
          byte[] content = Files.readAllBytes(file);
          int end = content.length;
          while (end > 0 && content[end - 1] == 0) {
            end--;
          }
          sum += end;
        }
      }
    }
    return sum;
  }

  /** Returns the bytes that the data of an etcd on loopback occupy, according to its metrics. */
  public static long etcdBytes(int port) throws IOException {
    String metric = "etcd_mvcc_db_total_size_in_use_in_bytes ";
    URL metrics = URI.create("http://127.0.0.1:" + port + "/metrics").toURL();
    try (InputStream in = metrics.openConnection(Proxy.NO_PROXY).getInputStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith(metric))
          .mapToLong(line -> (long) Double.parseDouble(line.substring(metric.length())))
          .sum();
    }
  }

  private interface Measurement {
    long bytesPerRenewal(AgedElections elections) throws Exception;
  }

  private static void print(String store, String uri, Measurement measurement) throws Exception {
    AgedElections elections = new AgedElections(uri);
    try {
      while (elections.replicas.size() < REPLICAS) {
        elections.deploy();
      }
      long fresh = measurement.bytesPerRenewal(elections);
      while (elections.tokens().stream().anyMatch(token -> token <= LEADERS)) {
        elections.deploy();
      }
      long aged = measurement.bytesPerRenewal(elections);
      String result =
          "%s: %d bytes per renewal of a new record, %d after %d leaders"
              .formatted(store, fresh, aged, LEADERS);
      if (fresh <= 0 || aged <= fresh) {
        throw new AssertionError("the count does not follow the record's size. " + result);
      }
      System.out.println(result);
    } finally {
      elections.replicas.forEach(Coordinator::close);
    }
  }

  /** Starts a replica. Beyond the third, it replaces the oldest, which usually leads. */
  private void deploy() throws Exception {
    if (replicas.size() == REPLICAS) {
      replicas.removeFirst().close();
    }
    join("orders-7d9c8b6f5d-%05d".formatted(started++));
    for (ElectionName election : ELECTIONS) {
      Leading.awaitThat("all replicas campaign", () -> isSettled(election));
    }
  }

  private void join(String name) {
    Optional<Duration> timeout = Optional.of(Duration.ofMinutes(1));
    ClientConfig config = new ClientConfig(LeaseTimings.ofTtl(TTL), name, timeout);
    Coordinator replica = Coordinators.connect(uri, config.withSharedRenewals(false));
    replicas.addLast(replica);
    for (ElectionName election : ELECTIONS) {
      var _ =
          replica.campaign(
              CampaignConfig.of(election, new CandidateName(name)).build(),
              leadership -> leadership.stopSignal().await());
    }
  }

  private boolean isSettled(ElectionName election) throws Exception {
    return view(election)
        .filter(it -> it.holder().filter(ElectionView.Holder::promoted).isPresent())
        .filter(it -> it.queue().size() == replicas.size() - 1)
        .isPresent();
  }

  private long growth(Callable<Long> bytes) throws Exception {
    List<Long> tokens = tokens();
    Sample first = sample(bytes, 0);
    Sample last = sample(bytes, first.writes() + RENEWALS);
    if (!tokens().equals(tokens)) {
      throw new AssertionError("a leader changed during the measurement");
    }
    return (last.bytes() - first.bytes()) / (last.writes() - first.writes());
  }

  private record Sample(long writes, long bytes) {}

  /** Waits for this many writes, and reads {@code bytes} between two renewals. */
  private Sample sample(Callable<Long> bytes, long minWrites) throws Exception {
    AtomicReference<Sample> sample = new AtomicReference<>();
    Leading.awaitThat(
        "the records have had " + minWrites + " writes, and then a pause",
        () -> {
          long writes = writes();
          if (writes < minWrites) {
            TimeUnit.SECONDS.sleep(1);
            return false;
          }
          // etcd counts a write only after its next commit, within 100 ms.
          TimeUnit.MILLISECONDS.sleep(150);
          sample.set(new Sample(writes, bytes.call()));
          return writes() == writes;
        });
    return Objects.requireNonNull(sample.get());
  }

  /** A record's index counts its writes. */
  private long writes() throws Exception {
    long sum = 0;
    for (ElectionName election : ELECTIONS) {
      var read = replicas.getLast().elections().find(election, Freshness.LINEARIZABLE);
      sum += Await.answer(read).index();
    }
    return sum;
  }

  private List<Long> tokens() throws Exception {
    List<Long> tokens = new ArrayList<>();
    for (ElectionName election : ELECTIONS) {
      tokens.add(
          view(election).flatMap(ElectionView::holder).map(it -> it.token().value()).orElse(0L));
    }
    return tokens;
  }

  private Optional<ElectionView> view(ElectionName election) throws Exception {
    var read = replicas.getLast().elections().find(election, Freshness.LINEARIZABLE);
    return read.get(1, TimeUnit.MINUTES).value().map(it -> it.view());
  }
}
