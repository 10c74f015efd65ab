package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.Leading;
import dev.incumbent.testing.SharedRenewalsContract;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Shared renewals on a SQL database, whose holders read their records. */
abstract class SqlSharedRenewalsContract extends SharedRenewalsContract {
  /** The URL at that port, for a user that {@link #createUser} has created. */
  abstract String url(int port, String user);

  /** The statement that creates a user without privileges. */
  abstract String userStatement(String user);

  @Override
  protected final void delete(ElectionName election) throws Exception {
    Stores.delete(server().url(), election);
  }

  @Override
  protected final int defaultThreshold() {
    return 8;
  }

  final void createUser(String user, String privileges) throws Exception {
    var _ = probe().index(Leading.ORDERS); // The tables exist after this.
    Stores.execute(server().url(), userStatement(user));
    for (String table : List.of("incumbent_election", "incumbent_coordinator")) {
      Stores.execute(server().url(), "GRANT " + privileges + " ON " + table + " TO " + user);
    }
  }

  @Test
  final void sharesWithTheDocumentedPrivileges() throws Exception {
    createUser("app", "SELECT, INSERT, UPDATE");
    createUser("monitor", "SELECT");
    TcpProxy holders = proxy();
    Leadership leader = leadMany(connect(url(holders.port(), "app"), it -> it), defaultThreshold());
    Coordinator standby = connect(url(server().port(), "app"), it -> it);
    CompletableFuture<Duration> overlap = overlapWith(leader, standby);
    awaitQuiescentTtl(leader);

    Coordinator monitor = connect(url(server().port(), "monitor"), it -> it);
    var listed = Await.answer(monitor.elections().list("", "", 100, Freshness.LINEARIZABLE));
    assertThat(listed.value().elections())
        .hasSize(defaultThreshold())
        .allMatch(it -> it.view().holder().isPresent());

    holders.fallSilent();
    assertThat(Await.answer(overlap)).isZero();
    holders.mend();
  }
}
