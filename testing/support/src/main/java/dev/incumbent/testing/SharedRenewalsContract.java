package dev.incumbent.testing;

import static dev.incumbent.testing.Leading.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.kit.coordinator.QuiescenceProbe;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Shared renewals on a real server. */
@Timeout(300)
public abstract class SharedRenewalsContract {
  protected static final Duration TTL = Duration.ofSeconds(8);

  /** Short, so that a record is soon quiescent. */
  private static final Duration RENEWAL = Duration.ofMillis(400);

  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private StoreServer server;
  private QuiescenceProbe probe;

  /** Starts a server, which the test stops. */
  protected abstract StoreServer begin() throws Exception;

  /** Deletes the record directly in the store. */
  protected abstract void delete(ElectionName election) throws Exception;

  /** From how many idle leaderships the store shares renewals by default. */
  protected abstract int defaultThreshold();

  /** Whether the store sends notifications. Without them, a reset can lose none. */
  protected boolean hasSubscription() {
    return true;
  }

  @BeforeEach
  public final void startServer() throws Exception {
    server = begin();
    resources.push(server::stop);
    probe = new QuiescenceProbe(connect(server.port(), false), RENEWAL, Duration.ofMinutes(2));
  }

  @AfterEach
  public final void closeAll() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  protected final StoreServer server() {
    return server;
  }

  protected final QuiescenceProbe probe() {
    return probe;
  }

  protected final <T extends AutoCloseable> T closedLater(T resource) {
    resources.push(resource);
    return resource;
  }

  protected final TcpProxy proxy() throws IOException {
    return closedLater(new TcpProxy(server.port()));
  }

  protected final Coordinator connect(int port, boolean sharesRenewals) {
    return connect(server.url(port), it -> it.withSharedRenewals(sharesRenewals));
  }

  protected final Coordinator connect(String url, UnaryOperator<ClientConfig> setting) {
    LeaseTimings timings = LeaseTimings.ofTtl(TTL).withRenewal(RENEWAL);
    var config = new ClientConfig(timings, "test", Optional.of(Duration.ofSeconds(20)));
    return closedLater(Coordinators.connect(url, setting.apply(config)));
  }

  private static CompletableFuture<Leadership> lead(
      Coordinator client, ElectionName election, String candidate) {
    CompletableFuture<Leadership> first = new CompletableFuture<>();
    var _ =
        client.campaign(
            CampaignConfig.of(election, new CandidateName(candidate)).build(),
            leadership -> {
              first.complete(leadership);
              leadership.stopSignal().await();
            });
    return first;
  }

  /** Campaigns, and returns how long the leader is still valid when its successor starts. */
  protected static CompletableFuture<Duration> overlapWith(Leadership leader, Coordinator standby) {
    CompletableFuture<Duration> overlap = new CompletableFuture<>();
    var _ =
        standby.campaign(
            CampaignConfig.of(leader.election(), new CandidateName("standby")).build(),
            leadership -> {
              overlap.complete(leader.remaining());
              leadership.stopSignal().await();
            });
    return overlap;
  }

  /** Waits until heartbeats alone have renewed the leadership for longer than a TTL. */
  protected final void awaitQuiescentTtl(Leadership leader) {
    Await.until(
        "the record is unchanged for a TTL",
        () -> {
          long index = probe.index(leader.election());
          long startNanos = System.nanoTime();
          while (probe.index(leader.election()) == index) {
            if (System.nanoTime() - startNanos > TTL.toNanos()) {
              return true;
            }
            Leading.awaitRenewal(leader);
          }
          return false;
        });
  }

  /** The standby does not share, and does not wait for the stored TTL of ten minutes. */
  @Test
  public final void s2_standbyTakesOverQuiescentRecordsOnlyAfterTheHeartbeatsStop()
      throws Exception {
    TcpProxy proxy = proxy();
    Coordinator holder = connect(proxy.port(), true);
    Coordinator standby = connect(server.port(), false);
    List<Leadership> leaders = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      leaders.add(Leading.within(lead(holder, new ElectionName("idle-" + i), "holder")));
    }
    var overlaps = leaders.stream().map(it -> overlapWith(it, standby)).toList();
    awaitQuiescentTtl(leaders.getLast());
    assertThat(leaders).allMatch(it -> !it.remaining().isZero());
    assertThat(overlaps).noneMatch(CompletableFuture::isDone);

    proxy.fallSilent();

    for (CompletableFuture<Duration> overlap : overlaps) {
      assertThat(Await.answer(overlap)).isZero();
    }
    proxy.mend();
  }

  /** A notification may have been lost while the holder's subscription was restarted. */
  @Test
  public final void rewritesAQuiescentRecordAfterItsConnectionsAreReset() throws Exception {
    TcpProxy proxy = proxy();
    Leadership leader = Leading.within(Leading.lead(connect(proxy.port(), true), "holder"));
    probe.await(ORDERS);
    long index = probe.index(ORDERS);

    proxy.reset();

    if (hasSubscription()) {
      Await.until("the record is rewritten", () -> probe.index(ORDERS) > index);
    }
    probe.await(ORDERS);
    Leading.awaitRenewal(leader);
  }

  @Test
  public final void rewritesEveryRecordIfTheSettingIsFalse() throws Exception {
    assertIsAlwaysRewritten(leadMany(connect(server.port(), false), defaultThreshold()));
  }

  @Test
  public final void sharesByDefaultFromTheStoresThreshold() throws Exception {
    Coordinator holder = connect(server.url(), it -> it);
    if (defaultThreshold() > 1) {
      assertIsAlwaysRewritten(leadMany(holder, defaultThreshold() - 1));
    }

    Leading.within(Leading.lead(holder, "holder"));

    probe.await(ORDERS);
  }

  @Test
  public final void s2_holderNoticesThatItsQuiescentRecordIsDeleted() throws Exception {
    assertNoticesADeletion(leadMany(connect(server.url(), it -> it), defaultThreshold()));
  }

  /** Leads that many elections, and returns the last leadership. */
  protected static Leadership leadMany(Coordinator holder, int count) throws Exception {
    for (int i = 1; i < count; i++) {
      Leading.within(lead(holder, new ElectionName("idle-" + i), "holder"));
    }
    return Leading.within(lead(holder, new ElectionName("idle-0"), "holder"));
  }

  /**
   * Deletes the record once it is quiescent. A holder that missed this would keep its lease for
   * minutes, and a new client would lead beside it.
   */
  protected final void assertNoticesADeletion(Leadership leader) throws Exception {
    awaitQuiescentTtl(leader);

    delete(leader.election());

    // The first two may have been sent before the deletion was reported.
    for (int i = 0; i < 3; i++) {
      Leading.awaitRenewal(leader);
    }
    var found =
        Await.answer(
            connect(server.port(), false)
                .elections()
                .find(leader.election(), Freshness.LINEARIZABLE));
    assertThat(found.value().flatMap(it -> it.view().holder()))
        .hasValueSatisfying(it -> assertThat(it.token()).isEqualTo(leader.token()));
  }

  /** Asserts that a write accompanies each renewal, well after the record could be quiescent. */
  protected final void assertIsAlwaysRewritten(Leadership leader) {
    long index = probe.index(leader.election());
    int renewals = 20;
    for (int i = 0; i < renewals; i++) {
      Leading.awaitRenewal(leader);
    }
    assertThat(probe.index(leader.election()) - index).isGreaterThanOrEqualTo(renewals - 1);
  }
}
