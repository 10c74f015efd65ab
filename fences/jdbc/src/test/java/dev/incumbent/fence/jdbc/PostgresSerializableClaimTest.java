package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.fencing.Fence;
import dev.incumbent.testing.PgBouncer;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Claims on connections that are SERIALIZABLE by default. */
@Tag("postgresql")
final class PostgresSerializableClaimTest {
  private final PostgresDatabase database = PostgresDatabase.require();

  /** The fenced transaction has a conflict with a reader, so one with a claim would abort it. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void claimDoesNotAbortTheTransactionsOfAnotherScope(boolean isFirstClaim) throws Exception {
    DataSource source = createSerializable("serializable_" + isFirstClaim);
    JdbcFence own = JdbcFence.of(source, "own", "own");
    Fence other = FencedDataSource.of(source).fence();
    own.claim(Scene.claim(5));
    if (!isFirstClaim) {
      other.claim(Scene.claim(5));
    }
    try (Connection writer = source.getConnection();
        Connection reader = source.getConnection()) {
      UnnamedStatements.execute(writer, "CREATE TABLE orders (id int); ANALYZE incumbent_fence");
      writer.setAutoCommit(false);
      reader.setAutoCommit(false);
      own.check(writer, Scene.writer(5));
      UnnamedStatements.execute(reader, "SELECT * FROM orders");

      other.claim(Scene.claim(6));

      UnnamedStatements.execute(writer, "INSERT INTO orders VALUES (1)");
      writer.commit();
      assertThat(UnnamedStatements.column(writer, "SELECT id FROM orders")).containsExactly("1");
    }
    assertThatThrownBy(() -> other.claim(Scene.claim(5))).isInstanceOf(StaleTokenException.class);
  }

  @Test
  void blockedClaimEndsTheHolder() throws Exception {
    JdbcFence fence = JdbcFence.of(createSerializable("serializable_blocked"), "own", "own");
    fence.claim(Scene.claim(5));
    try (Connection holder = connect(database.port(), "serializable_blocked").getConnection()) {
      holder.setAutoCommit(false);
      fence.check(holder, Scene.writer(5));

      fence.claim(Scene.claim(6));

      assertThat(holder.isValid(60)).isFalse();
    }
    assertThatThrownBy(() -> fence.claim(Scene.claim(5))).isInstanceOf(StaleTokenException.class);
  }

  /** The pooler has one server connection. */
  @Test
  void claimLeavesTheSessionSerializable() throws Exception {
    var _ = createSerializable("serializable_pooled");
    try (PgBouncer pooler = PgBouncer.before(database.port())) {
      DataSource pooled = connect(pooler.port(), "serializable_pooled");

      JdbcFence.of(pooled, "own", "own").claim(Scene.claim(5));

      try (Connection next = pooled.getConnection()) {
        assertThat(UnnamedStatements.column(next, "SHOW transaction_isolation"))
            .containsExactly("serializable");
      }
    }
  }

  private DataSource createSerializable(String name) throws SQLException {
    DataSource source = database.createDatabase(name);
    database.run("ALTER DATABASE " + name + " SET default_transaction_isolation = serializable");
    FencedDataSource.of(source).create();
    JdbcFence.of(source, "own", "own").createScope(Scene.SPACE);
    return source;
  }

  private static DataSource connect(int port, String name) {
    String url = "jdbc:postgresql://127.0.0.1:" + port + "/" + name;
    return new Database.Address(url, "postgres", "postgres").dataSource();
  }
}
