package dev.incumbent.fence.jdbc;

import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.kit.fence.FenceUnderTest;
import dev.incumbent.kit.fence.FenceUnderTest.PassedWrites;
import dev.incumbent.kit.fence.FenceUnderTest.Step;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;

/**
 * A protected table whose writer only presents its grant, so that the trigger alone decides. The
 * writer is a shard, because the kit also offers one grant under another election's name.
 */
final class ProtectedLedger {
  private static final String SCOPE = "orders/shard/0";
  private static final TokenSpace SPACE = new TokenSpace("cluster-1", new ElectionName(SCOPE));
  private static final String INSERT = "INSERT INTO ledger VALUES ('%s')";

  private final ProtectedSchema db;

  ProtectedLedger(ProtectedSchema db) {
    this.db = db;
  }

  FenceUnderTest create() throws SQLException {
    db.run("CREATE TABLE ledger (entry text)", TableProtection.of("ledger").shards("orders").sql());
    open().createScope(SPACE);
    return FenceUnderTest.of(
            SPACE, this::open, this::insert, () -> Set.copyOf(db.column("TABLE ledger")))
        .halfWrites(PassedWrites.ENDED, this::insertWithoutCommit)
        .busyWriters(64)
        .refusesWithoutToken((_, effect) -> insertWithoutGrant(effect))
        .splitWrites(this::checkThenBypass)
        .lostBy(() -> db.run("DELETE FROM incumbent_fence WHERE scope = '" + SCOPE + "'"));
  }

  private JdbcFence open() {
    return JdbcFence.of(db.dataSource(), SCOPE, "ledger");
  }

  private static String present(Claim writer) {
    return "SET incumbent.grant_id = '%s'; SET incumbent.scope = '%s'"
        .formatted(writer.grant(), writer.space().election().value());
  }

  /** The kit expects tokens, which the trigger does not report, so the fence explains its error. */
  private void insert(Claim writer, String effect) throws SQLException {
    try {
      db.run(present(writer), INSERT.formatted(effect));
    } catch (SQLException e) {
      if (e.getSQLState().startsWith("IN")) {
        check(writer);
        throw new AssertionError("the trigger rejected the current leader", e);
      }
      throw e;
    }
  }

  private void check(Claim writer) throws SQLException {
    boolean _ = open().transaction(Scene.writer(writer), _ -> true);
  }

  private Step insertWithoutCommit(Claim writer, String effect) throws SQLException {
    Connection connection = db.connect();
    connection.setAutoCommit(false);
    try {
      UnnamedStatements.execute(connection, present(writer) + ";" + INSERT.formatted(effect));
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
    return () -> {
      try (connection) {
        connection.commit();
      }
    };
  }

  private void insertWithoutGrant(String effect) {
    if (db.attempt(INSERT.formatted(effect)).equals(TableProtection.NO_GRANT)) {
      throw Failure.of(FailureCode.REJECTED, "no grant").toException();
    }
  }

  private void checkThenBypass(Claim writer, String effect) throws SQLException {
    check(writer);
    db.run("SET incumbent.bypass = on", INSERT.formatted(effect));
  }
}
