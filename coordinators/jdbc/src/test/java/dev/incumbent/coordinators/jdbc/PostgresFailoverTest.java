package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Leadership;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.Leading;
import dev.incumbent.testing.PostgresServer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** S-2 over a failover of PostgreSQL to a replica that lagged behind. */
@Tag("postgresql")
@Timeout(240)
final class PostgresFailoverTest {
  private static final Duration TTL = Duration.ofSeconds(5);

  /**
   * A partition: the holder and the primary on one side, the waiter and the replica on the other.
   * After more than a time to live the primary is ended, and the replica takes over.
   */
  @Test
  void s2_theTimeInWhichAWaiterReadNothingIsNotTheHoldersSilence() throws Exception {
    PostgresServer primary = PostgresServer.begin();
    try (TcpProxy holders = new TcpProxy(primary.port());
        TcpProxy waiters = new TcpProxy(primary.port());
        Coordinator one = connect(primary.url(holders.port()));
        Coordinator two = connect(primary.url(waiters.port()))) {
      Leadership first = Leading.within(Leading.lead(one, "a"));
      CompletableFuture<Duration> overlap = leadAfter(two, first);
      Leading.awaitQueue(one);
      PostgresServer replica = primary.lagging();
      try {
        waiters.fallSilent();
        long cutNanos = System.nanoTime();
        while (System.nanoTime() - cutNanos < TTL.toNanos() * 5 / 4) {
          TimeUnit.MILLISECONDS.sleep(50);
        }
        assertThat(first.remaining()).as("it renews on its side").isPositive();
        holders.fallSilent();
        waiters.leadTo(replica.port());
        waiters.mend();
        assertThat(overlap.get(120, TimeUnit.SECONDS)).isZero();
      } finally {
        replica.stop();
      }
    } finally {
      primary.stop();
    }
  }

  /** Tells how long the first one still calls itself valid when the second begins to lead. */
  private static CompletableFuture<Duration> leadAfter(Coordinator coordinator, Leadership first) {
    CompletableFuture<Duration> left = new CompletableFuture<>();
    Candidacy _ =
        coordinator.campaign(
            CampaignConfig.of(Leading.ORDERS, new CandidateName("b")).build(),
            leadership -> {
              left.complete(first.remaining());
              leadership.stopSignal().await();
            });
    return left;
  }

  private static Coordinator connect(String url) {
    return Coordinators.connect(
        url, new ClientConfig(LeaseTimings.ofTtl(TTL), "test", Optional.of(Duration.ofSeconds(5))));
  }
}
