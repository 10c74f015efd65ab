package dev.incumbent.fence.jdbc.internal.datasource;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.fence.jdbc.internal.PoolHandle;
import dev.incumbent.fence.jdbc.internal.drivers.PostgresDriver;
import java.sql.Connection;
import java.sql.SQLException;

/** What a {@link ConnectionTransaction} believes between two calls. Sends no statement. */
public final class TransactionInvariants {
  private TransactionInvariants() {}

  /** Checks the connection that the calling thread has taken last from this data source. */
  public static void check(DataSourceState source, Connection fenced, String after)
      throws SQLException {
    var transaction = (ConnectionTransaction) source.transactions().ofThread().toList().getLast();
    boolean isInTransaction =
        PostgresDriver.findIsInTransaction(fenced.unwrap(PoolHandle.class).connection())
            .orElse(transaction.isHeld());
    NestedWriters writer = transaction.isRefused() ? null : transaction.writer();
    int rows = transaction.lock.rows().size();

    require(writer == null ? rows == 0 : rows >= writer.all().size(), "a row per writer", after);
    require(writer != null || !transaction.isHeld(), "a lock has a writer", after);
    require(writer == null || transaction.isOpen(), "a writer's transaction is open", after);
    require(writer == null || !transaction.session().isGone(), "a writer has a session", after);
    require(
        writer == null || !transaction.session().isBegunByCommand(), "no BEGIN is fenced", after);
    require(!transaction.isHeld() || isInTransaction, "a lock has a transaction", after);
    require(!transaction.isRefused() || !isInTransaction, "a refusal has rolled back", after);
    require(
        !transaction.session().demarcation().isOfFence(),
        "the fence's own transaction has ended",
        after);
  }

  private static void require(boolean holds, String invariant, String after) {
    assertThat(holds).as("%s, after %s", invariant, after).isTrue();
  }
}
