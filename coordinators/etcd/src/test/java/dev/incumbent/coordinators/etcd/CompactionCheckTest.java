package dev.incumbent.coordinators.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.hosts.Ports;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.EtcdServer;
import dev.incumbent.testing.Leading;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The warning about uncompacted revisions and the suspension, for a user who may access only the
 * prefix.
 */
@Tag("etcd")
@Timeout(240)
@Isolated
final class CompactionCheckTest {
  private static final ByteSequence KEY = ByteSequence.from("/shop/other", UTF_8);
  private static final long SMALL_BUDGET = 50;
  private static final long QUOTA = 64 << 20;
  private static final Pattern RETENTION = Pattern.compile("(\\d+[hm]) for up to (\\d+)");

  private final Logger log = Logger.getLogger(CompactionCheck.class.getName());
  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private final Handler handler =
      new Handler() {
        @Override
        public void publish(LogRecord record) {
          if (record.getLevel().equals(Level.WARNING)) {
            warnings.add(record.getMessage());
          }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };
  private final AtomicLong nanos = new AtomicLong(-5);
  private EtcdServer server;
  private String uri;
  private EtcdAddress address;
  private EtcdConnection connection;
  private CompactionCheck check;

  @BeforeEach
  void start() throws Exception {
    log.addHandler(handler);
    startEtcd("0");
  }

  private void startEtcd(String retention) throws Exception {
    List<String> flags =
        List.of(
            "--bcrypt-cost=4",
            "--auto-compaction-retention=" + retention,
            "--quota-backend-bytes=" + QUOTA);
    server = EtcdServer.begin(new EtcdServer.Setup("http", flags, List.of("--user=root:all")));
    server.ctl("user", "add", "root:all");
    server.ctl("role", "add", "root");
    server.ctl("user", "grant-role", "root", "root");
    server.ctl("role", "add", "elections");
    server.ctl("role", "grant-permission", "elections", "readwrite", "--prefix=true", "/shop/");
    server.ctl("user", "add", "app:not-to-be-shown");
    server.ctl("user", "grant-role", "app", "elections");
    server.ctl("auth", "enable");
    uri = "etcd://app:not-to-be-shown@127.0.0.1:" + server.port() + "/shop";
    address = EtcdAddress.of(URI.create(uri), Map.of());
    connection = new EtcdConnection(address, EtcdStores.PATIENT);
    check = new CompactionCheck(connection, address, SMALL_BUDGET, nanos::get);
  }

  @AfterEach
  void stop() throws Exception {
    log.removeHandler(handler);
    connection.close();
    server.stop();
  }

  @Test
  void warnsACandidateBeyondTheBudgetAndCompactsNothing() throws Exception {
    write(CompactionCheck.BUDGET);
    try (Coordinator coordinator = Leading.connect(uri, Duration.ofSeconds(30))) {
      var _ = Leading.within(Leading.lead(coordinator, "a"));
      Await.until(() -> !warnings.isEmpty());
    }
    assertThat(warnings)
        .singleElement()
        .asString()
        .contains("100000 uncompacted revisions", "--auto-compaction-retention=")
        .doesNotContain("not-to-be-shown");
    GetOption first = GetOption.builder().withRevision(2).build();
    assertThat(Await.answer(connection.client().getKVClient().get(KEY, first)).getKvs()).hasSize(1);
  }

  @Test
  void l6_candidatesReleaseBeforeEtcdIsFullAndResumeAfterACompaction() throws Exception {
    // The leader's first check is within the budget, and other clients then fill etcd.
    try (Coordinator running = Leading.connect(uri, Duration.ofSeconds(30))) {
      BlockingQueue<Leadership> leaderships = Leading.leaderships(running, "a");
      Leadership first = Leading.next(leaderships);
      write(CompactionCheck.BUDGET);
      fillThreeQuarters();
      write(CompactionCheck.BUDGET / 10);
      assertThat(Await.answer(first.stopSignal().asStage())).isEqualTo(StopSignal.Cause.UNHEALTHY);
      Await.until(() -> view(running).holder().isEmpty());
      assertThat(view(running).history().getFirst().reason()).isEqualTo(EndReason.UNHEALTHY);
      assertThat(running.health().problem()).isEqualTo(CoordinatorHealth.Problem.DENIED);
      assertThat(running.health().why())
          .contains("quota of " + QUOTA, "etcdctl compact")
          .doesNotContain("not-to-be-shown");

      try (Coordinator started = Leading.connect(uri, Duration.ofSeconds(30))) {
        CompletableFuture<Leadership> attempt = new CompletableFuture<>();
        var _ =
            started.campaign(
                CampaignConfig.of(new ElectionName("other"), new CandidateName("b"))
                    .onlyIfVacant()
                    .build(),
                attempt::complete);
        Await.until(() -> started.health().problem() == CoordinatorHealth.Problem.DENIED);
        Await.until(() -> isVacantAfterAGrant(started, "other"));
        long revision = revision();
        long checks = transactions("OK");
        Await.until("both have checked again", () -> transactions("OK") >= checks + 12);
        assertThat(revision()).isEqualTo(revision);
        assertThat(attempt).isNotDone();
        assertThat(leaderships).isEmpty();
        assertThat(isCompacted(2)).isFalse();

        server.ctl("compact", Long.toString(revision));
        assertThat(Leading.next(leaderships).token()).isGreaterThan(first.token());
        assertThat(Await.answer(attempt)).isNotNull();
        Await.until(() -> running.health().canLead());
      }
    }
  }

  private static ElectionView view(Coordinator coordinator) throws Exception {
    return Await.answer(coordinator.elections().find(Leading.ORDERS, Freshness.LINEARIZABLE))
        .value()
        .orElseThrow()
        .view();
  }

  private static boolean isVacantAfterAGrant(Coordinator coordinator, String election)
      throws Exception {
    return Await.answer(
            coordinator.elections().find(new ElectionName(election), Freshness.LINEARIZABLE))
        .value()
        .filter(it -> it.view().holder().isEmpty())
        .isPresent();
  }

  @Test
  void l6_onlyWarnsAboutAnAlmostFullEtcdThatHasCompacted() throws Exception {
    fillThreeQuarters();
    long revision = write(SMALL_BUDGET);
    server.ctl("compact", Long.toString(revision - SMALL_BUDGET + 1));
    assertThat(suspensions(address, revision)).isEmpty();
    assertThat(warnings).isEmpty();
    assertThat(suspensions(address, write(1))).isEmpty();
    assertThat(warnings).singleElement().asString().contains("If they fill its quota");
  }

  @Test
  void l6_resumesAfterACompactionThatLeavesMoreThanTheBudget() throws Exception {
    fillThreeQuarters();
    List<Optional<String>> reported = suspensions(address, write(SMALL_BUDGET));
    assertThat(reported).singleElement().matches(Optional::isPresent);
    server.ctl("compact", "2");
    Await.until(() -> reported.getLast().isEmpty());
  }

  @Test
  void withoutMetricsOnlyWarnsUnlessTheUriHasTheQuota() throws Exception {
    fillThreeQuarters();
    long revision = write(SMALL_BUDGET);
    // Only the metrics are read from the given address, which has no server.
    String silent = "etcd://127.0.0.1:" + Ports.free() + "/shop";
    assertThat(suspensions(EtcdAddress.of(URI.create(silent), Map.of()), revision)).isEmpty();
    assertThat(warnings).singleElement().asString().contains("If they fill its quota");
    assertThat(
            suspensions(
                EtcdAddress.of(URI.create(silent + "?quota=" + 2 * QUOTA), Map.of()), revision))
        .isEmpty();
    assertThat(
            suspensions(EtcdAddress.of(URI.create(silent + "?quota=" + QUOTA), Map.of()), revision))
        .hasSize(1);
  }

  /** Returns what the first check of a new client reports. */
  private List<Optional<String>> suspensions(EtcdAddress of, long revision) throws Exception {
    List<Optional<String>> reported = new CopyOnWriteArrayList<>();
    CompactionCheck started = new CompactionCheck(connection, of, SMALL_BUDGET, nanos::get);
    started.onSuspension(reported::add);
    assertThat(Await.answer(started.beforeWrite(revision))).isTrue();
    return reported;
  }

  /** Adds live keys, which no compaction frees, up to just above the limit. */
  private void fillThreeQuarters() throws Exception {
    ByteSequence value = ByteSequence.from(new byte[1 << 19]);
    for (int i = 0; usedBytes() < QUOTA * 0.82; i++) {
      Op put = Op.put(ByteSequence.from("/shop/large" + i, UTF_8), value, PutOption.DEFAULT);
      Await.answer(connection.commit(txn -> txn.Then(put)));
      // The size changes only when etcd commits a batch, which it does every 100 ms.
      TimeUnit.MILLISECONDS.sleep(150);
    }
  }

  private long usedBytes() {
    return EtcdSpace.read(connection, address).orElseThrow().usedBytes();
  }

  @Test
  void readsOnceInTenMinutesAndKeepsItsConnectionWhileEtcdCompacts() throws Exception {
    long revision = write(3 * SMALL_BUDGET);
    server.ctl("compact", Long.toString(revision - SMALL_BUDGET + 1));
    Client client = connection.client();
    long before = transactions("OK");
    for (int minute = 0; minute < 30; minute++) {
      check.afterWrite(revision);
      long expected = minute / 10 + 1;
      Await.until(() -> transactions("OutOfRange") >= expected);
      nanos.addAndGet(Duration.ofMinutes(1).toNanos());
    }
    revision = write(1);
    assertThat(transactions("OutOfRange")).isEqualTo(3);
    assertThat(transactions("OK")).isEqualTo(before + 1);
    assertThat(warnings).isEmpty();
    assertThat(connection.client()).isSameAs(client);

    // Compaction has stopped, and that write was one too many.
    check.afterWrite(revision);
    Await.until(() -> warnings.size() == 1);
  }

  @Test
  void readsNothingWithinTheBudgetAndRepeatsItsWarningHourly() throws Exception {
    check.afterWrite(write(SMALL_BUDGET - 1));
    long revision = write(1);
    for (int minute = 0; minute < 120; minute++) {
      check.afterWrite(revision);
      int expected = minute / 60 + 1;
      Await.until(() -> warnings.size() >= expected);
      nanos.addAndGet(Duration.ofMinutes(1).toNanos());
    }
    write(1);
    assertThat(transactions("OK")).isEqualTo(SMALL_BUDGET + 1 + 2 * 2);
    assertThat(warnings).hasSize(2);
  }

  @Test
  void doesNotFailAWriteThatCompletesAfterClose() {
    connection.close();
    check.afterWrite(SMALL_BUDGET + 1);
    assertThat(warnings).isEmpty();
  }

  @Test
  void reportsRetentionsThatStayBelowTheBudget() {
    try (EtcdLeaseStore store = EtcdStores.open(uri)) {
      String remedy = store.inspect().remedy();
      assertThat(remedy).contains("--auto-compaction-retention=");
      assertThat(RETENTION.matcher(remedy).results())
          .hasSize(3)
          .allSatisfy(advice -> {
            long seconds = Duration.parse("PT" + advice.group(1)).toSeconds();
            // etcd compacts once per retention, to a revision that it samples ten times as
            // often. A restart delays the next compaction by another retention.
            double kept = 3.3 * seconds * Long.parseLong(advice.group(2));
            assertThat(kept).isLessThan(CompactionCheck.BUDGET);
          });
    }
  }

  /**
   * Real renewals and etcd's own compactor, with the retention and the budget cut by one factor.
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 100})
  void doesNotWarnWhileEtcdCompactsAsAdvised(int elections) throws Exception {
    Duration advised =
        RETENTION
            .matcher(CompactionCheck.ADVICE)
            .results()
            .filter(advice -> elections <= Integer.parseInt(advice.group(2)))
            .map(advice -> Duration.parse("PT" + advice.group(1)))
            .findFirst()
            .orElseThrow();
    long retentionSeconds = 5;
    long budget = CompactionCheck.BUDGET * retentionSeconds / advised.toSeconds();
    connection.close();
    server.stop();
    startEtcd(retentionSeconds + "s");
    check = new CompactionCheck(connection, address, budget, nanos::get);

    // As jobs and locks do, each election renews by its own write.
    ClientConfig config =
        ClientConfig.of("test").withTtl(Duration.ofSeconds(5)).withSharedRenewals(false);
    try (Coordinator coordinator = Coordinators.connect(uri, config)) {
      CountDownLatch leading = new CountDownLatch(elections);
      for (int i = 0; i < elections; i++) {
        var _ =
            coordinator.campaign(
                CampaignConfig.of(new ElectionName("orders-" + i), new CandidateName("a")).build(),
                leadership -> {
                  leading.countDown();
                  leadership.stopSignal().await();
                });
      }
      leading.await();
      long first = write(budget);
      Leading.awaitThat("etcd has compacted the writes so far", () -> isCompacted(first));

      long last = revision() + 2 * retentionSeconds * elections;
      for (long revision = revision(); revision < last; revision = revision()) {
        long rejected = transactions("OutOfRange");
        check.afterWrite(revision);
        Await.until(() -> transactions("OutOfRange") > rejected || !warnings.isEmpty());
        assertThat(warnings).isEmpty();
        nanos.addAndGet(Duration.ofMinutes(10).toNanos());
        TimeUnit.MILLISECONDS.sleep(200);
      }
    }
  }

  private long revision() throws Exception {
    return Await.answer(connection.client().getKVClient().get(KEY)).getHeader().getRevision();
  }

  private boolean isCompacted(long revision) throws Exception {
    GetOption old = GetOption.builder().withRevision(revision).build();
    var read = connection.client().getKVClient().get(KEY, old);
    return Await.answer(read.handle((_, e) -> String.valueOf(e).contains("compacted")));
  }

  /** Adds revisions, and returns the last one. */
  private long write(long count) throws Exception {
    Op put = Op.put(KEY, KEY, PutOption.DEFAULT);
    for (long left = count - 1; left > 0; left -= 500) {
      Await.answer(
          CompletableFuture.allOf(
              Stream.generate(() -> connection.commit(txn -> txn.Then(put)))
                  .limit(Math.min(left, 500))
                  .toArray(CompletableFuture<?>[]::new)));
    }
    return Await.answer(connection.commit(txn -> txn.Then(put))).getHeader().getRevision();
  }

  /** Returns how many transactions etcd has answered with this status. */
  private long transactions(String status) {
    String series = "grpc_server_handled_total{grpc_code=\"" + status + "\",grpc_method=\"Txn\"";
    URI metrics = URI.create("http://127.0.0.1:" + server.port() + "/metrics");
    try (InputStream in = metrics.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> line.startsWith(series))
          .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
          .sum();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
