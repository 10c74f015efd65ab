package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.OutcomeUnknownException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** By either driver. */
abstract class MysqlTransactionContract extends TransactionContract {
  /** With the transaction goes the lock. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "CREATE TABLE IF NOT EXISTS by_the_way (i INT)",
        "SET autocommit = 1",
        "START TRANSACTION",
        "/*! COMMIT */"
      })
  final void findsOutThatAStatementEndedTheTransaction(String statement) throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    assertThatThrownBy(() ->
            scene
                .fence()
                .transaction(
                    Scene.writer(5),
                    connection -> {
                      scene.write(connection, "before", 5);
                      try (Statement ending = connection.createStatement()) {
                        return ending.execute(statement);
                      }
                    }))
        .isInstanceOf(OutcomeUnknownException.class)
        .hasMessageContaining("DDL");
    assertThat(scene.ledger()).containsExactly("before");
  }

  @Test
  final void acknowledgesNothingThatWentWithItsSession() throws Exception {
    assertAcknowledgesOnlyCommits(100);
  }

  @Test
  final void keepsKeysApartThatACollationTakesForOne() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    Scene other = new Scene(database(), scene.scope().replace("scope", "SCOPE"));
    assertThat(other.fence().findRecord()).isEmpty();
    assertThat(other.fence().createScope(Scene.SPACE)).isTrue();
    assertThat(other.fenceToken()).isZero();
    try (Connection connection = database().dataSource().getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows =
            statement.executeQuery(
                "SELECT COUNT(*) FROM incumbent_fence WHERE scope = '" + scene.scope() + " '")) {
      rows.next();
      assertThat(rows.getInt(1)).as("with a space after it").isZero();
    }
  }
}
