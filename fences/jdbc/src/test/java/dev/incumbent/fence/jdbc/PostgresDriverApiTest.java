package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import java.io.ByteArrayInputStream;
import java.io.StringReader;
import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;
import org.postgresql.jdbc.PgArray;
import org.postgresql.jdbc.PgConnection;
import org.postgresql.largeobject.LargeObjectManager;
import org.postgresql.util.PGobject;

@Tag("ci")
@Tag("postgresql")
final class PostgresDriverApiTest {
  private LeaderSession leader;
  private Connection connection;

  @BeforeEach
  void lead() throws Exception {
    leader = new LeaderSession(PostgresDatabase.require());
    connection = leader.connection;
  }

  @AfterEach
  void close() throws SQLException {
    leader.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"commit", "setAutoCommit", "close"})
  void s3_checksEachChunkOfACopy(String end) throws Exception {
    CopyManager copy = copyApi();
    for (int id = 1; id <= 2; id++) {
      copy(copy, id);
      connection.commit();
    }
    // After this, HikariCP does not roll back before it restores autocommit.
    connection.rollback();
    leader.scene.claim(6);
    copy(copy, 3);
    if (end.equals("close")) {
      connection.close();
    } else {
      assertThatThrownBy(
              end.equals("commit") ? connection::commit : () -> connection.setAutoCommit(true))
          .isInstanceOf(StaleTokenException.class);
      copy(copy, 4);
      assertThatThrownBy(() -> connection.setAutoCommit(true))
          .isInstanceOf(StaleTokenException.class);
      copy(copy, 5);
      connection.close();
    }
    assertThat(leader.committed()).containsExactly("1", "2");
  }

  @Test
  void rollsBackACopyThatFollowedAFailedCommit() throws Exception {
    CopyManager copy = copyApi();
    assertThatThrownBy(() -> leader.run("SELECT 1 / 0")).isInstanceOf(SQLException.class);
    assertThatThrownBy(connection::commit).isInstanceOf(SQLException.class);
    copy(copy, 1);
    connection.rollback();
    connection.commit();
    assertThat(leader.committed()).isEmpty();
  }

  @Test
  void s3_checksAStatementAfterACommitOnTheDriver() throws Exception {
    connection.setAutoCommit(false);
    connection.unwrap(PgConnection.class).commit();
    leader.scene.claim(6);
    assertThatThrownBy(() -> leader.run("INSERT INTO {} VALUES (1)"))
        .isInstanceOf(StaleTokenException.class);
  }

  @Test
  void s3_unwrapsInAutocommitModeButDoesNotWrite() throws Exception {
    PGConnection driver = connection.unwrap(PGConnection.class);
    driver.addDataType("inet", Inet.class);
    ResultSet row = connection.createStatement().executeQuery("SELECT '::1'::inet");
    row.next();
    assertThat(row.getObject(1)).isInstanceOf(Inet.class);
    assertThat(driver).isNotInstanceOf(Connection.class);
    assertThatThrownBy(driver::getCopyAPI).isInstanceOf(RejectedException.class);

    LargeObjectManager objects = driver.getLargeObjectAPI();
    connection.setAutoCommit(false);
    long oid = objects.createLO();
    connection.setAutoCommit(true);
    leader.scene.claim(6);
    assertThatThrownBy(() -> objects.unlink(oid)).isInstanceOf(RejectedException.class);
    connection.setAutoCommit(false);
    assertThatThrownBy(() -> objects.open(oid, true)).isInstanceOf(StaleTokenException.class);
    leader.outside("SELECT lo_get(" + oid + ")");
  }

  /** The driver changes from text to binary transfer on the way. */
  @Test
  void anArrayKeepsItsClassAndWorksAsAParameter() throws Exception {
    Array array = connection.createArrayOf("int4", new Integer[] {1, 2});
    for (int i = 0; i < 8; i++) {
      try (PreparedStatement echo = connection.prepareStatement("SELECT ?::int[]")) {
        echo.setObject(1, array);
        ResultSet row = echo.executeQuery();
        row.next();
        array = (PgArray) row.getObject(1);
        assertThat((Object[]) array.getArray()).containsExactly(1, 2);
        assertThat((Object[]) array.getArray(2, 1)).containsExactly(2);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"statement, 2", "script, 1", "batch, 1", "stream, 1", "commit, 1"})
  void retriesOnlyASingleStatementAndOnlyOnce(String kind, String attempts) throws Exception {
    leader.outside(
        """
        CREATE SEQUENCE {}_attempts;
        CREATE FUNCTION {}_fail() RETURNS trigger LANGUAGE plpgsql
          AS $$ BEGIN PERFORM nextval('{}_attempts'); RAISE SQLSTATE '26000'; END $$;
        CREATE CONSTRAINT TRIGGER fails AFTER INSERT ON {} INITIALLY %s
          FOR EACH ROW EXECUTE FUNCTION {}_fail()
        """
            .formatted(kind.equals("commit") ? "DEFERRED" : "IMMEDIATE"));
    String sql = "INSERT INTO {} VALUES (length(?))" + (kind.equals("script") ? "; SELECT 1" : ";");
    try (PreparedStatement insert = connection.prepareStatement(leader.sql(sql))) {
      insert.setBytes(1, new byte[1]);
      if (kind.equals("stream")) {
        insert.setBinaryStream(1, new ByteArrayInputStream(new byte[2]), 1);
      } else if (kind.equals("batch")) {
        insert.addBatch();
      }
      assertThatThrownBy(kind.equals("batch") ? insert::executeBatch : insert::execute)
          .isInstanceOfSatisfying(
              SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("26000"));
    }
    assertThat(leader.read("SELECT last_value FROM {}_attempts")).containsExactly(attempts);
  }

  private CopyManager copyApi() throws SQLException {
    connection.setAutoCommit(false);
    return connection.unwrap(PGConnection.class).getCopyAPI();
  }

  private void copy(CopyManager copy, int id) throws Exception {
    copy.copyIn(leader.sql("COPY {} FROM STDIN"), new StringReader(id + "\n"));
  }

  /** A type that an application registers. */
  public static final class Inet extends PGobject {
    private static final long serialVersionUID = 1;
  }
}
