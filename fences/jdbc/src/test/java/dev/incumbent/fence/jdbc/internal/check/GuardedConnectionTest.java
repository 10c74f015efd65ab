package dev.incumbent.fence.jdbc.internal.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.RejectedException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GuardedConnectionTest {
  private Connection connection;
  private Connection guarded;

  @BeforeEach
  void connect() throws SQLException {
    connection = DriverManager.getConnection("jdbc:h2:mem:");
    connection.setAutoCommit(false);
    guarded = GuardedConnection.around(connection, () -> {});
  }

  @AfterEach
  void close() throws SQLException {
    connection.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"SELECT 'a'; -- commit", "VALUES 'COMMIT'", "/* commit */ SELECT 1"})
  void letsThroughWhatOnlyMentionsAnEnd(String sql) throws SQLException {
    try (Statement statement = guarded.createStatement();
        PreparedStatement prepared = guarded.prepareStatement(sql)) {
      assertThat(statement.execute(sql)).isTrue();
      assertThat(prepared.execute()).isTrue();
    }
  }

  @Test
  void letsTheWorkRollBackToASavepoint() throws SQLException {
    try (Statement statement = guarded.createStatement()) {
      statement.execute("SAVEPOINT here");
      assertThat(statement.execute("ROLLBACK TO SAVEPOINT here")).isFalse();
    }
  }

  @Test
  void refusesToPrepareABatchOrACommandThatEndsTheTransaction() throws SQLException {
    assertThatThrownBy(() -> guarded.prepareStatement(" commit"))
        .isInstanceOf(RejectedException.class);
    try (Statement statement = guarded.createStatement()) {
      assertThatThrownBy(() -> statement.addBatch("Rollback"))
          .isInstanceOf(RejectedException.class);
    }
  }

  @Test
  void refusesToCommitOnEachWayFromWhatADriverGivesOutToItsConnection() throws SQLException {
    try (Statement statement = guarded.createStatement();
        ResultSet rows = statement.executeQuery("SELECT 1")) {
      for (Connection found :
          List.of(
              statement.getConnection(),
              rows.getStatement().getConnection(),
              guarded.getMetaData().getConnection())) {
        assertThatThrownBy(found::commit).isInstanceOf(RejectedException.class);
      }
    }
  }
}
