package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.StoreThrottledException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.Leading;
import java.net.URI;
import java.time.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A real API server that is slow, throttles, or is hidden by a proxy. */
@Timeout(400)
@Tag("kubernetes")
final class OverloadTest {
  private static final StoredRecord FIRST = new StoredRecord(1, 0, "", Bytes.utf8("first"));

  private ApiFront front;
  private String url;

  @BeforeEach
  void start() throws Exception {
    RealCluster cluster = RealCluster.begin();
    front = new ApiFront(cluster);
    url = front.url(cluster.newNamespace());
  }

  @AfterEach
  void stop() {
    if (front != null) {
      front.close();
    }
  }

  private KubernetesLeaseStore open() {
    return KubernetesLeaseStore.open(KubernetesAddress.of(URI.create(url)), Duration.ofSeconds(30));
  }

  @Test
  void theDefaultsElectAndKeepALeaderWhileEveryAnswerTakesTwoSeconds() throws Exception {
    front.delay(Duration.ofSeconds(2));
    Duration ttl = Coordinators.defaultTtl(url);
    try (Coordinator ours = Coordinators.connect(url, ClientConfig.of("test").withTtl(ttl))) {
      Leadership leadership = Leading.next(Leading.leaderships(ours, "ours"));
      assertThat(leadership.stopSignal().await(ttl.plusSeconds(5))).as("told to stop").isFalse();
      front.delay(Duration.ZERO);
    }
  }

  /** The proportions of a webhook's 3 s and 4 s at the default TTL, with more room for a pause. */
  @Test
  void aWriteMayTakeFourFifthsOfTheCallTimeoutAndASlowerOneNamesTheRemedy() {
    KubernetesAddress address = KubernetesAddress.of(URI.create(url));
    try (KubernetesLeaseStore store = KubernetesLeaseStore.open(address, Duration.ofSeconds(10))) {
      assertThat(store.compareAndSet(Leading.ORDERS, 0, FIRST)).isTrue();
      front.delay(Duration.ofSeconds(8));
      assertThat(store.compareAndSet(Leading.ORDERS, 1, version(2))).isTrue();
      front.delay(Duration.ofSeconds(11));
      assertThatThrownBy(() -> store.compareAndSet(Leading.ORDERS, 2, version(3)))
          .isInstanceOf(OutcomeUnknownException.class)
          .hasMessageContainingAll("admission webhook", "TTL of 20 s");
    }
  }

  private static StoredRecord version(long number) {
    return new StoredRecord(number, 0, "", FIRST.body());
  }

  @Test
  void retryAfterIsReportedForEveryKindOfCall() {
    try (KubernetesLeaseStore store = open()) {
      assertThat(store.compareAndSet(Leading.ORDERS, 0, FIRST)).isTrue();
      front.answer(429);
      assertThrottled(() -> store.compareAndSet(Leading.ORDERS, 1, FIRST));
      assertThrottled(() -> store.read(Leading.ORDERS));
      assertThrottled(() -> store.list("", "", 1));
    }
  }

  @Test
  void aThrottledListingEndsNoLeadership() throws Exception {
    try (Coordinator ours = Leading.connect(url)) {
      Leadership leadership = Leading.next(Leading.leaderships(ours, "ours"));
      front.throttleListings();
      var _ = ours.elections().list("", "", 1, Freshness.LINEARIZABLE);
      Leading.awaitThat("the listing is throttled", () -> front.throttledListings() > 0);
      Duration longerThanTheLease = Duration.ofSeconds(Leading.TTL_SECONDS + 2);
      assertThat(leadership.stopSignal().await(longerThanTheLease)).as("stopped").isFalse();
      assertThat(front.throttledListings()).isEqualTo(1);
    }
  }

  private static void assertThrottled(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            StoreThrottledException.class,
            it -> assertThat(it.retryAfter()).isEqualTo(ApiFront.RETRY_AFTER));
  }

  @Test
  void theWatchWaitsForRetryAfter() {
    try (KubernetesLeaseStore store = open()) {
      store.onChange(_ -> {});
      Await.until("it asks again", () -> front.watchNanos().size() >= 2);
      assertThat(Duration.ofNanos(front.watchNanos().get(1) - front.watchNanos().get(0)))
          .isGreaterThanOrEqualTo(ApiFront.RETRY_AFTER);
    }
  }

  @Test
  void aProxys404IsNotADeletedLease() {
    try (KubernetesLeaseStore store = open()) {
      assertThat(store.compareAndSet(Leading.ORDERS, 0, FIRST)).isTrue();
      front.answer(404);
      assertThatThrownBy(() -> store.read(Leading.ORDERS))
          .isInstanceOf(UnavailableException.class)
          .isNotInstanceOf(StoreDeniedException.class);
    }
  }
}
