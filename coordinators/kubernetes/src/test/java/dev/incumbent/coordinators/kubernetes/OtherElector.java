package dev.incumbent.coordinators.kubernetes;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderCallbacks;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderElectionConfigBuilder;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderElector;
import io.fabric8.kubernetes.client.extended.leaderelection.resourcelock.LeaseLock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** fabric8's own elector on the Lease of "orders". */
final class OtherElector implements AutoCloseable {
  static final Duration LEASE = Duration.ofSeconds(4);

  private final ExecutorService threads = Executors.newFixedThreadPool(2);
  private final CompletableFuture<Void> leads = new CompletableFuture<>();
  private final CompletableFuture<?> running;

  /**
   * Begins to stand.
   *
   * @param releases whether it gives its Lease back at its end
   */
  OtherElector(KubernetesClient client, String namespace, String identity, boolean releases) {
    LeaderCallbacks callbacks = new LeaderCallbacks(() -> leads.complete(null), () -> {}, _ -> {});
    running =
        new LeaderElector(
                client,
                new LeaderElectionConfigBuilder()
                    .withName(identity)
                    .withLock(new LeaseLock(namespace, "orders", identity))
                    .withLeaseDuration(LEASE)
                    .withRenewDeadline(Duration.ofSeconds(3))
                    .withRetryPeriod(Duration.ofMillis(500))
                    .withReleaseOnCancel(releases)
                    .withLeaderCallbacks(callbacks)
                    .build(),
                threads)
            .start();
  }

  /** Completes when it leads. */
  CompletableFuture<Void> leads() {
    return leads;
  }

  @Override
  public void close() {
    running.cancel(true);
    threads.shutdown();
  }
}
