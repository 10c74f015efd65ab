package dev.incumbent.fence.jdbc;

import static dev.incumbent.fence.jdbc.DeadlockRival.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import java.sql.Blob;
import java.sql.Connection;
import java.sql.ResultSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
@Tag("mariadb")
final class MariadbDriverApiTest {
  @Test
  void s3_checksTheCommitOfWhatAnUnwrappedConnectionWrote() throws Exception {
    try (LeaderSession leader = new LeaderSession(MysqlDatabase.mariadb())) {
      leader.connection.setAutoCommit(false);
      Connection driver = leader.connection.unwrap(org.mariadb.jdbc.Connection.class);
      leader.connection.commit();
      execute(driver, leader.sql("INSERT INTO {} VALUES (1)"));
      leader.connection.commit();
      leader.scene.claim(6);
      leader.connection.commit();
      execute(driver, leader.sql("INSERT INTO {} VALUES (2)"));
      assertThatThrownBy(leader.connection::commit).isInstanceOf(StaleTokenException.class);
      assertThat(leader.committed()).containsExactly("1");
    }
  }

  @Test
  void replacesOnlyATemporaryTable() throws Exception {
    try (LeaderSession leader = new LeaderSession(MysqlDatabase.mariadb())) {
      leader.connection.setAutoCommit(false);
      String create = "CREATE OR REPLACE TEMPORARY TABLE scratch (i INT)";
      leader.run(create, "INSERT INTO {} VALUES (1)", create);
      assertThatThrownBy(() -> leader.run("CREATE OR REPLACE TABLE {} (i INT)"))
          .isInstanceOf(RejectedException.class);
      assertThat(leader.committed()).isEmpty();
      leader.connection.commit();
      assertThat(leader.committed()).containsExactly("1");
    }
  }

  @Test
  void s3_checksALocatorOfMysqlsDriver() throws Exception {
    try (LeaderSession leader =
        new LeaderSession(MysqlDatabase.mysql().with("emulateLocators=true"))) {
      leader.outside("ALTER TABLE {} ADD content BLOB");
      leader.run("INSERT INTO {} VALUES (1, 'aaa')");
      leader.connection.setAutoCommit(false);
      ResultSet row =
          leader
              .connection
              .createStatement()
              .executeQuery(leader.sql("SELECT id, 'content' AS content FROM {}"));
      row.next();
      Blob blob = row.getBlob(2);
      blob.truncate(2);
      leader.connection.setAutoCommit(true);
      assertThat(leader.read("SELECT content FROM {}")).containsExactly("aa");
      leader.scene.claim(6);
      assertThatThrownBy(() -> blob.truncate(1)).isInstanceOf(RejectedException.class);
      leader.connection.setAutoCommit(false);
      assertThatThrownBy(() -> blob.setBytes(1, new byte[1]))
          .isInstanceOf(StaleTokenException.class);
    }
  }

  @Test
  void followsAnAutocommitCommandThatMysqlsDriverMisses() throws Exception {
    try (LeaderSession leader = new LeaderSession(MysqlDatabase.mysql());
        Connection connection = leader.scene.dataSource().getConnection()) {
      execute(connection, "SET autocommit=0");
      execute(connection, leader.sql("INSERT INTO {} VALUES (1)"));
      assertThatThrownBy(
              () -> leader.scene.lead(5, () -> connection.createStatement().execute("SELECT 1")))
          .isInstanceOf(RejectedException.class);
      assertThat(leader.committed()).isEmpty();
      connection.setAutoCommit(true);
      execute(connection, leader.sql("INSERT INTO {} VALUES (2)"));
      assertThat(leader.committed()).containsExactly("1", "2");
    }
  }
}
