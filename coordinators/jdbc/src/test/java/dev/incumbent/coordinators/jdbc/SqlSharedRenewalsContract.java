package dev.incumbent.coordinators.jdbc;

import static dev.incumbent.testing.Leading.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Leadership;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.SharedRenewalsContract;
import java.time.Duration;

/** Adds what a holder without notifications promises. */
abstract class SqlSharedRenewalsContract extends SharedRenewalsContract {
  /**
   * Deletes the leader's row once it is quiescent. A holder that relied on notifications would keep
   * its lease for minutes, while the row is missing.
   */
  final void assertNoticesADeletedRow(Leadership leader, String url) throws Exception {
    awaitQuiescentTtl(leader);
    assertThat(leader.remaining()).isPositive();

    Stores.delete(url, ORDERS);

    long deletedNanos = System.nanoTime();
    String row = "SELECT token FROM incumbent_election WHERE election = '" + ORDERS + "'";
    Await.until(
        "the row is rewritten",
        () -> {
          // Measured in this order, the sum cannot exceed the true end of the lease.
          Duration elapsed = Duration.ofNanos(System.nanoTime() - deletedNanos);
          Duration remaining = leader.remaining();
          boolean isRewritten = !Stores.query(url, row).isEmpty();
          if (!isRewritten && !remaining.isZero()) {
            assertThat(elapsed.plus(remaining)).as("the lease since then").isLessThanOrEqualTo(TTL);
          }
          return isRewritten;
        });
  }
}
