package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.election.StopSignal;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.spi.ForeignHolder;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.Leading;
import dev.incumbent.testing.Outages;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseSpec;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.extended.leaderelection.resourcelock.LeaderElectionRecord;
import io.fabric8.kubernetes.client.extended.leaderelection.resourcelock.LeaseLock;
import java.net.URI;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One Lease between candidates of ours and electors that are not. */
@Tag("kubernetes")
@Timeout(400)
final class RealElectorsTest {
  private static final StoredRecord RECORD = new StoredRecord(1, 1, "ours", Bytes.utf8(""));
  private static final Duration PATIENT = Duration.ofSeconds(30);
  private static RealCluster cluster;

  private KubernetesClient client;
  private String namespace;
  private String url;

  @BeforeAll
  static void start() throws Exception {
    cluster = RealCluster.begin();
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.stop();
    }
  }

  @BeforeEach
  void begin() throws Exception {
    client = cluster.client();
    namespace = cluster.newNamespace();
    url = cluster.url(cluster.port(), namespace);
  }

  @AfterEach
  void end() {
    client.close();
  }

  private LeaseSpec spec() {
    return lease().getSpec();
  }

  private Lease lease() {
    return client.leases().inNamespace(namespace).withName("orders").get();
  }

  private void awaitRenewalsFor(Duration time) throws Exception {
    ZonedDateTime until = spec().getRenewTime().plus(time);
    Leading.awaitThat("it is renewed so long", () -> spec().getRenewTime().isAfter(until));
  }

  /** Why the option is unsafe on a shared Lease. */
  @Test
  void l11_anIsolatedLeaderThatSurvivesOutagesContinuesBesideAnotherElector() throws Exception {
    try (TcpProxy proxy = new TcpProxy(cluster.port());
        Coordinator ours = Leading.connect(cluster.url(proxy.port(), namespace))) {
      Leadership leader = Leading.within(Outages.lead(ours, "ours", new Outages.MemoryFence()));
      proxy.cut();

      try (OtherElector theirs = new OtherElector(client, namespace, "theirs", true)) {
        theirs.leads().get(120, TimeUnit.SECONDS);
        awaitRenewalsFor(OtherElector.LEASE);
        leader.requireValid();
      }
    }
  }

  @Test
  void s2_grantsNothingWhileAnotherElectorRenews() throws Exception {
    OtherElector theirs = new OtherElector(client, namespace, "theirs", true);
    try (Coordinator ours = Leading.connect(url)) {
      theirs.leads().get(120, TimeUnit.SECONDS);
      BlockingQueue<Leadership> led = Leading.leaderships(ours, "ours");
      awaitRenewalsFor(OtherElector.LEASE.multipliedBy(2));
      assertThat(led).isEmpty();
      assertThat(spec().getHolderIdentity()).isEqualTo("theirs");
      theirs.close();
      assertThat(Leading.next(led).token().value()).isEqualTo(1);
      assertThat(spec().getHolderIdentity()).isEqualTo("ours");
      assertThat(spec().getLeaseTransitions()).isPositive();
    } finally {
      theirs.close();
    }
  }

  @Test
  void s2_anElectorThatFellSilentIsWaitedForAsLongAsItsLeaseLasts() throws Exception {
    OtherElector theirs = new OtherElector(client, namespace, "theirs", false);
    try (Coordinator ours = Leading.connect(url)) {
      theirs.leads().get(120, TimeUnit.SECONDS);
      BlockingQueue<Leadership> led = Leading.leaderships(ours, "ours");
      theirs.close();
      ZonedDateTime last = spec().getRenewTime();
      Leadership first = Leading.next(led);
      assertThat(first.token().value()).isEqualTo(1);
      assertThat(Duration.between(last, spec().getAcquireTime()))
          .isGreaterThanOrEqualTo(OtherElector.LEASE);
    }
  }

  @Test
  void s2_anotherElectorWaitsWhileIncumbentLeadsAndLeadsAfterTheRelease() throws Exception {
    Coordinator ours = Leading.connect(url);
    Leadership first = Leading.next(Leading.leaderships(ours, "ours"));
    try (OtherElector theirs = new OtherElector(client, namespace, "theirs", true)) {
      awaitRenewalsFor(Duration.ofSeconds(2L * spec().getLeaseDurationSeconds()));
      boolean isTaken = theirs.leads().isDone();
      boolean isLost = first.stopSignal().cause().isPresent();
      assertThat(isTaken && !isLost).as("two lead at one time").isFalse();
      Assumptions.assumeFalse(isLost, "the machine was too busy to renew in time");
      ours.close();
      theirs.leads().get(120, TimeUnit.SECONDS);
      assertThat(spec().getHolderIdentity()).isEqualTo("theirs");
      assertThat(spec().getLeaseTransitions()).isPositive();
    } finally {
      ours.close();
    }
    try (Coordinator back = Leading.connect(url)) {
      assertThat(Leading.next(Leading.leaderships(back, "back")).token().value())
          .as("the token goes on")
          .isEqualTo(2);
    }
  }

  /** As an elector does that waits for less than our lease: older ones go by their own setting. */
  @Test
  void s2_aLeaderWhoseLeaseIsTakenOverGetsTheStopSignal() throws Exception {
    try (Coordinator ours = Leading.connect(url);
        Coordinator others = Leading.connect(url)) {
      BlockingQueue<Leadership> led = Leading.leaderships(ours, "ours");
      Leadership first = Leading.next(led);
      BlockingQueue<Leadership> waiting = Leading.leaderships(others, "waiting");
      write("theirs", Duration.ofMinutes(10));
      assertThat(first.stopSignal().await(Duration.ofMinutes(2))).isTrue();
      assertThat(first.stopSignal().cause()).contains(StopSignal.Cause.LOST);
      String version = lease().getMetadata().getResourceVersion();
      for (int i = 0; i < 2 * Leading.TTL_SECONDS; i++) {
        assertThat(waiting.poll(1, TimeUnit.SECONDS)).isNull();
      }
      assertThat(led).isEmpty();
      assertThat(lease().getMetadata().getResourceVersion())
          .as("nobody of ours writes")
          .isEqualTo(version);
      write(null, Duration.ofSeconds(1));
      Leading.awaitThat("one of ours leads", () -> !led.isEmpty() || !waiting.isEmpty());
      Leadership next = led.isEmpty() ? Leading.next(waiting) : Leading.next(led);
      assertThat(next.token().value()).isGreaterThan(first.token().value());
    }
  }

  private void create(String holder, Duration duration) {
    ZonedDateTime now = ZonedDateTime.now(ZoneOffset.UTC);
    new LeaseLock(namespace, "orders", holder)
        .create(client, new LeaderElectionRecord(holder, duration, now, now, 0));
  }

  private void deleteLease() {
    client.leases().inNamespace(namespace).withName("orders").delete();
  }

  private KubernetesLeaseStore open() {
    return KubernetesLeaseStore.open(KubernetesAddress.of(URI.create(url)), Duration.ofSeconds(30));
  }

  @Test
  void s2_anotherElectorsLeaseRunsInFullAfterItsLeaseObjectIsDeleted() {
    create("theirs", OtherElector.LEASE);
    try (KubernetesLeaseStore store = open()) {
      assertThat(store.read(Leading.ORDERS)).isEmpty();
      deleteLease();
      long deletedNanos = System.nanoTime();
      assertThat(store.read(Leading.ORDERS)).isEmpty();
      Await.until("it is free", () -> store.compareAndSet(Leading.ORDERS, 0, RECORD));
      assertThat(Duration.ofNanos(System.nanoTime() - deletedNanos))
          .isGreaterThanOrEqualTo(OtherElector.LEASE);
    }
  }

  @Test
  void s2_aLeaderIsNotifiedWhenAnotherElectorRecreatesItsDeletedLease() {
    try (KubernetesLeaseStore store = open()) {
      assertThat(store.compareAndSet(Leading.ORDERS, 0, RECORD)).isTrue();
      deleteLease();
      create("theirs", Duration.ofMinutes(10));
      assertThatThrownBy(() -> store.read(Leading.ORDERS))
          .isInstanceOf(LeadershipLostException.class)
          .hasMessageContaining("'theirs'");
      assertThat(store.read(Leading.ORDERS)).isEmpty();
    }
  }

  @Test
  void anotherElectorStaysOutWhileTheElectionIsPaused() throws Exception {
    try (Coordinator operator = Leading.connect(url)) {
      try (Coordinator ours = Leading.connect(url)) {
        Leadership _ = Leading.next(Leading.leaderships(ours, "ours"));
        Await.answer(operator.elections().operate(Leading.ORDERS, new OperatorAct.Pause()));
        assertThat(spec().getHolderIdentity()).isEqualTo("ours");
        assertThat(spec().getLeaseDurationSeconds()).isGreaterThan(365 * 86_400);
      }
      try (OtherElector theirs = new OtherElector(client, namespace, "theirs", true)) {
        assertThatThrownBy(
                () -> theirs.leads().get(2 * OtherElector.LEASE.toSeconds(), TimeUnit.SECONDS))
            .isInstanceOf(TimeoutException.class);
        assertThat(spec().getHolderIdentity()).isEqualTo(LeaseSpecs.PAUSED);
        assertThat(Coordinators.foreignHolder(url, Leading.ORDERS, PATIENT)).isEmpty();

        Await.answer(operator.elections().operate(Leading.ORDERS, new OperatorAct.Resume()));
        Await.answer(theirs.leads());
        assertThat(Coordinators.foreignHolder(url, Leading.ORDERS, PATIENT))
            .map(ForeignHolder::identity)
            .contains("theirs");
      }
    }
  }

  @Test
  void aChangedCoordinatorIdEndsTheLeadership() throws Exception {
    try (Coordinator ours = Leading.connect(url)) {
      BlockingQueue<Leadership> led = Leading.leaderships(ours, "ours");
      Leadership first = Leading.next(led);
      client
          .leases()
          .inNamespace(namespace)
          .withName(LeaseNames.COORDINATOR)
          .edit(it ->
              new LeaseBuilder(it)
                  .editMetadata()
                  .addToAnnotations(LeaseFormat.CLUSTER, "another")
                  .endMetadata()
                  .build());
      assertThat(first.stopSignal().await(Duration.ofMinutes(2))).isTrue();
      assertThat(first.stopSignal().cause()).contains(StopSignal.Cause.LOST);
    }
  }

  private void write(@Nullable String holder, Duration duration) throws Exception {
    LeaseLock lock = new LeaseLock(namespace, "orders", "theirs");
    Leading.awaitThat(
        "it is written between two renewals",
        () -> {
          ZonedDateTime now = ZonedDateTime.now(ZoneOffset.UTC);
          lock.get(client);
          try {
            lock.update(client, new LeaderElectionRecord(holder, duration, now, now, 1));
            return true;
          } catch (io.fabric8.kubernetes.client.KubernetesClientException _) {
            return false;
          }
        });
  }

  @Test
  void otherToolsCanReadTheLeader() throws Exception {
    Coordinator ours = Leading.connect(url);
    try {
      Leadership _ = Leading.next(Leading.leaderships(ours, "ours"));
      LeaseSpec led = spec();
      assertThat(led.getHolderIdentity()).isEqualTo("ours");
      assertThat(led.getLeaseDurationSeconds()).isEqualTo(Leading.TTL_SECONDS + 1);
      assertThat(led.getLeaseTransitions()).isZero();
      assertThat(led.getRenewTime()).isAfterOrEqualTo(led.getAcquireTime());
      awaitRenewalsFor(Duration.ofSeconds(1));
      assertThat(spec().getAcquireTime()).isEqualTo(led.getAcquireTime());
    } finally {
      ours.close();
    }
    assertThat(spec().getHolderIdentity()).isNull();
  }
}
