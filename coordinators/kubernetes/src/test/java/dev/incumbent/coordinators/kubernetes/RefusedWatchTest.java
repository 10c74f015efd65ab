package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.testing.Leading;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An API server that answers a watch with an error, as one does whose etcd cannot serve it. */
@Tag("kubernetes")
final class RefusedWatchTest {
  @Test
  void asksMoreAndMoreRarelyAndHearsAgainOnceItMay() throws Exception {
    MockCluster cluster = MockCluster.begin();
    URI url = URI.create(cluster.url(cluster.port(), cluster.newNamespace()));
    List<Long> watched = cluster.objects().watchedNanos();
    Set<ElectionName> changed = ConcurrentHashMap.newKeySet();
    cluster.objects().refuseWatches(true);
    try (KubernetesLeaseStore store =
        KubernetesLeaseStore.open(KubernetesAddress.of(url), Duration.ofSeconds(30))) {
      store.onChange(changed::add);
      Leading.awaitThat("it has asked four times", () -> watched.size() >= 4);
      assertThat(Duration.ofNanos(watched.get(3) - watched.get(2)))
          .isGreaterThan(Duration.ofMillis(1_500));
      cluster.objects().refuseWatches(false);
      assertThat(store.compareAndSet(Leading.ORDERS, 0, new StoredRecord(1, 0, "", Bytes.utf8(""))))
          .isTrue();
      Leading.awaitThat("it hears of changes", () -> changed.contains(Leading.ORDERS));
    } finally {
      cluster.stop();
    }
  }
}
