package dev.incumbent.lab.peers;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderCallbacks;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderElectionConfig;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderElectionConfigBuilder;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderElector;
import io.fabric8.kubernetes.client.extended.leaderelection.resourcelock.LeaseLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * A Kubernetes candidate, through fabric8's LeaderElector with the default timings of client-go's
 * users. It has no token.
 */
final class KubernetesCandidate {
  private static final long NO_TOKEN = 0;

  /**
   * The others poll every two to five seconds, so a candidate that rejoined immediately would win
   * again.
   */
  private static final long PAUSE_MILLIS = 6_000;

  private KubernetesCandidate() {}

  /** Takes a kubeconfig, the candidate's name, and the election. */
  public static void main(String[] args) throws Exception {
    PeerCommands commands = PeerCommands.fromStdin();
    Config config = Config.fromKubeconfig(Files.readString(Path.of(args[0])));
    ExecutorService threads = Executors.newCachedThreadPool();
    try (KubernetesClient client = new KubernetesClientBuilder().withConfig(config).build()) {
      LeaseLock lock = new LeaseLock("default", args[2], args[1]);
      while (campaign(client, lock, threads, commands)) {
        Thread.sleep(PAUSE_MILLIS);
      }
    }
    threads.shutdown();
  }

  private static boolean campaign(
      KubernetesClient client, LeaseLock lock, ExecutorService threads, PeerCommands commands)
      throws InterruptedException {
    BlockingQueue<Long> elected = new LinkedBlockingQueue<>();
    LeaderElectionConfig config =
        new LeaderElectionConfigBuilder()
            .withName("bench")
            .withLock(lock)
            .withLeaseDuration(Duration.ofSeconds(15))
            .withRenewDeadline(Duration.ofSeconds(10))
            .withRetryPeriod(Duration.ofSeconds(2))
            .withReleaseOnCancel(true)
            .withLeaderCallbacks(
                new LeaderCallbacks(
                    () -> elected.add(System.nanoTime()),
                    () -> commands.onLost(System.nanoTime()),
                    _ -> {}))
            .build();
    CompletableFuture<?> running = new LeaderElector(client, config, threads).start();
    boolean keepRunning = commands.lead(NO_TOKEN, elected.take(), Map.of("write", _ -> () -> {}));
    running.cancel(true);
    commands.released(NO_TOKEN);
    return keepRunning;
  }
}
