package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseSpec;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.extended.leaderelection.resourcelock.LeaderElectionRecord;
import io.fabric8.kubernetes.client.extended.leaderelection.resourcelock.LeaseLock;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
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

  @Test
  void s2_nobodyOfOursIsGrantedWhileAnotherElectorRenews() throws Exception {
    OtherElector theirs = new OtherElector(client, namespace, "theirs", true);
    try (Coordinator ours = Leading.connect(url)) {
      theirs.leads().get(120, TimeUnit.SECONDS);
      BlockingQueue<Leadership> led = Leading.lead(ours, "ours");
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
      BlockingQueue<Leadership> led = Leading.lead(ours, "ours");
      theirs.close();
      ZonedDateTime last = spec().getRenewTime();
      Leadership first = Leading.next(led);
      assertThat(first.token().value()).isEqualTo(1);
      assertThat(Duration.between(last, spec().getAcquireTime()))
          .isGreaterThanOrEqualTo(OtherElector.LEASE);
    }
  }

  @Test
  void s2_anotherElectorWaitsWhileOursLeadsAndLeadsOnceItIsReleased() throws Exception {
    Coordinator ours = Leading.connect(url);
    Leadership first = Leading.next(Leading.lead(ours, "ours"));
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
      assertThat(Leading.next(Leading.lead(back, "back")).token().value())
          .as("the token goes on")
          .isEqualTo(2);
    }
  }

  /** As an elector does that waits for less than our lease: older ones go by their own setting. */
  @Test
  void s2_aLeaderWhoseLeaseIsTakenOverIsToldToStop() throws Exception {
    try (Coordinator ours = Leading.connect(url);
        Coordinator others = Leading.connect(url)) {
      BlockingQueue<Leadership> led = Leading.lead(ours, "ours");
      Leadership first = Leading.next(led);
      BlockingQueue<Leadership> waiting = Leading.lead(others, "waiting");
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
          } catch (io.fabric8.kubernetes.client.KubernetesClientException e) {
            return false;
          }
        });
  }

  @Test
  void otherToolsReadWhoLeads() throws Exception {
    Coordinator ours = Leading.connect(url);
    try {
      Leadership unused = Leading.next(Leading.lead(ours, "ours"));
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
