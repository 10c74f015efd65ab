package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.ElectionName;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.testing.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("postgresql")
final class OldSnapshotTest {
  @Test
  void namesTheOldestSnapshotOnceAfterTimeouts() throws Exception {
    List<String> warnings = new CopyOnWriteArrayList<>();
    Logger log = Logger.getLogger(OldSnapshot.class.getName());
    log.setFilter(it -> warnings.add(new SimpleFormatter().formatMessage(it)));
    PostgresServer server = PostgresServer.begin();
    try (JdbcLeaseStore store = Stores.open(server.url());
        Connection dump = DriverManager.getConnection(server.url() + "&ApplicationName=dump");
        Statement statement = dump.createStatement()) {
      ElectionName election = new ElectionName("a");
      assertThat(store.compareAndSet(election, 0, Stores.record(1, "first"))).isTrue();
      statement.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1; SAVEPOINT unlocked");
      Stores.execute(
          server.url(),
          "DO $$ BEGIN FOR i IN 1..700 LOOP UPDATE incumbent_election SET token = token; COMMIT;"
              + " END LOOP; END $$",
          "ANALYZE incumbent_election");

      for (int i = 0; i < 2; i++) {
        statement.execute("LOCK incumbent_election");
        assertThatThrownBy(() -> store.read(election)).isInstanceOf(UnavailableException.class);
        statement.execute("ROLLBACK TO unlocked");
        assertThat(store.read(election)).isPresent();
      }

      assertThat(warnings).singleElement().asString().contains("timed out", "'dump'", "min old");
    } finally {
      log.setFilter(null);
      server.stop();
    }
  }
}
