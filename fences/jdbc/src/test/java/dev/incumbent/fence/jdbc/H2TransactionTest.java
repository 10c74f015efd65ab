package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.OutcomeUnknownException;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("h2")
final class H2TransactionTest extends TransactionContract {
  @Override
  Database database() {
    return H2Database.INSTANCE;
  }

  /** In H2 every DDL statement commits, and with the transaction goes the lock. */
  @Test
  void findsOutThatAStatementEndedTheTransaction() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    assertThatThrownBy(
            () ->
                scene
                    .fence()
                    .transaction(
                        Scene.writer(5),
                        connection -> {
                          scene.write(connection, "before", 5);
                          try (Statement statement = connection.createStatement()) {
                            statement.execute("CREATE TABLE IF NOT EXISTS by_the_way (i INT)");
                          }
                          scene.write(connection, "after", 5);
                          return true;
                        }))
        .isInstanceOf(OutcomeUnknownException.class)
        .hasMessageContaining("DDL");
    assertThat(scene.ledger()).containsExactly("before");
  }

  /** H2 answers a commit as if it had committed though a claim has just rolled it back. */
  @Test
  void acknowledgesNothingThatWentWithItsSession() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    Set<String> acknowledged = new TreeSet<>();
    try (EndedAtCommit connections = new EndedAtCommit(database())) {
      JdbcFence fence = JdbcFence.of(connections, scene.scope(), "ledger");
      for (int i = 0; i < 500; i++) {
        try {
          Writes.write(fence, scene, Scene.writer(5), "order " + i);
          acknowledged.add("order " + i);
        } catch (OutcomeUnknownException | SQLException e) {
          // Nobody was told that it committed.
        }
      }
    }
    assertThat(scene.ledger()).containsAll(acknowledged);
  }
}
