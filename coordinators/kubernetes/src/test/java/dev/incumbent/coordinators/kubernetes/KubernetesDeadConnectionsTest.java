package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.UnavailableException;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.store.LeaseStore;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A server that vanishes behind a load balancer, while new connections reach another one. */
@Tag("kubernetes")
@Timeout(300)
final class KubernetesDeadConnectionsTest {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

  @Test
  void oneTimeoutDiscardsAllIdleConnections() throws Exception {
    RealCluster server = RealCluster.begin();
    ExecutorService threads = Executors.newCachedThreadPool();
    try (TcpProxy proxy = new TcpProxy(server.port());
        LeaseStore store =
            KubernetesLeaseStore.open(
                KubernetesAddress.of(URI.create(server.url(proxy.port(), server.newNamespace()))),
                CALL_TIMEOUT)) {
      Callable<List<?>> listing = () -> store.list("", "", 1);
      assertThat(listing.call()).isEmpty();
      // The delay makes the calls overlap, so that each opens a connection.
      proxy.delayBy(Duration.ofMillis(200));
      for (Future<List<?>> call : threads.invokeAll(Collections.nCopies(8, listing))) {
        assertThat(call.get()).isEmpty();
      }
      proxy.delayBy(Duration.ZERO);
      proxy.strandConnections();

      assertThatThrownBy(listing::call).isInstanceOf(UnavailableException.class);
      for (Future<List<?>> call : threads.invokeAll(Collections.nCopies(8, listing))) {
        assertThat(call.get()).isEmpty();
      }
    } finally {
      threads.shutdownNow();
      server.stop();
    }
  }
}
