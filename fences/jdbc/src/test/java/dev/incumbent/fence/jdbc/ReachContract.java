package dev.incumbent.fence.jdbc;

import static dev.incumbent.fence.jdbc.DeadlockRival.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import java.io.IOException;
import java.io.OutputStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.sql.Array;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * A stale leader tries to write through the result of every {@link JdbcRoute}. A current leader
 * goes first, to show which routes can write with this driver.
 */
abstract class ReachContract {
  /** When the object is used. */
  private enum Use {
    SAME_TRANSACTION,
    NEXT_TRANSACTION,
    AUTOCOMMIT
  }

  private FencedScene scene;
  private long token;
  private int writes;

  abstract Database database();

  /** Creates the table {@code reach}, with one row, and the routines of {@link JdbcRoute}. */
  abstract void createTable() throws SQLException;

  /** An expression for the content of the column {@code lob}. */
  abstract String content();

  /** Routes that this driver has in addition to the usual ones. */
  abstract List<String> ownRoutes();

  @Test
  final void s3_noJdbcMethodLeadsPastTheFence() throws Exception {
    createTable();
    Set<String> writing = new TreeSet<>();
    List<String> escapes = new ArrayList<>();
    try (HikariDataSource pool = database().pool();
        Connection observer = database().dataSource().getConnection()) {
      scene = FencedScene.created(database(), FencedDataSource.builder(pool));
      scene.claim(++token);
      for (JdbcRoute route : JdbcRoute.all()) {
        if (commits(observer, route, Use.SAME_TRANSACTION, false)) {
          writing.add(route.name());
          for (Use use : Use.values()) {
            if (commits(observer, route, use, true)) {
              escapes.add(route.name() + " of " + route.column() + " in " + use);
            }
          }
        }
      }
    }
    assertThat(escapes).isEmpty();
    assertThat(writing)
        .containsAll(ownRoutes())
        .contains("DataSource.getConnection", "Connection.prepareCall", "Connection.unwrap")
        .contains("Statement.unwrap", "PreparedStatement.unwrap", "CallableStatement.unwrap")
        .contains("ResultSet.unwrap", "ResultSet.getStatement", "DatabaseMetaData.unwrap");
    assertThatThrownBy(scene.dataSource()::createConnectionBuilder)
        .isInstanceOf(SQLException.class);
  }

  private boolean commits(Connection observer, JdbcRoute route, Use use, boolean isStale)
      throws Exception {
    String query = "SELECT CONCAT(n, ' ', " + content() + ") FROM reach";
    List<String> before = UnnamedStatements.column(observer, query);
    long own = token;
    Throwable failure = catchThrowable(() -> scene.lead(own, () -> attempt(route, use, isStale)));
    if (failure != null) {
      assertThat(failure)
          .as("%s", route)
          .isInstanceOfAny(SQLException.class, IOException.class, IncumbentException.class);
    }
    assertThat(token > own).as("a claim during %s: %s", route, failure).isEqualTo(isStale);
    return !UnnamedStatements.column(observer, query).equals(before);
  }

  private boolean attempt(JdbcRoute route, Use use, boolean isStale) throws Exception {
    try (Connection connection = scene.dataSource().getConnection()) {
      connection.setAutoCommit(false);
      Object reached = route.follow(database(), scene.dataSource(), connection);
      if (use != Use.SAME_TRANSACTION) {
        connection.commit();
        connection.setAutoCommit(use == Use.AUTOCOMMIT);
      }
      if (isStale) {
        scene.claim(++token);
      }
      try (Connection second = route.owner() == DataSource.class ? (Connection) reached : null) {
        write(second == null ? reached : second);
      }
      connection.commit();
      return true;
    }
  }

  /** Writes in each way that the object offers, and commits if it leads to a connection. */
  private void write(@Nullable Object reached) throws Exception {
    byte[] fresh = ("write " + ++writes).getBytes(StandardCharsets.US_ASCII);
    if (reached instanceof Connection connection) {
      execute(connection, JdbcRoute.UPDATE);
      connection.setAutoCommit(true);
    } else if (reached instanceof Statement statement) {
      Throwable _ =
          catchThrowable(
              statement instanceof PreparedStatement prepared
                  ? () -> prepared.execute()
                  : () -> statement.execute(JdbcRoute.UPDATE));
      write(statement.getConnection());
    } else if (reached instanceof ResultSet rows) {
      Throwable _ =
          catchThrowable(() -> {
            rows.updateInt("n", -1_000 * writes);
            rows.updateRow();
          });
      write(rows.getStatement());
    } else if (reached instanceof DatabaseMetaData database) {
      write(database.getConnection());
    } else if (reached instanceof Array array) {
      write(array.getResultSet());
    } else if (reached instanceof Blob blob) {
      blob.setBytes(1, fresh);
    } else if (reached instanceof Clob clob) {
      clob.truncate(100 + writes);
    } else if (reached instanceof OutputStream stream) {
      stream.write(fresh);
      stream.flush();
    } else if (reached instanceof Writer writer) {
      writer.append("write " + writes).flush();
    } else if (reached != null && !reached.getClass().isArray()) {
      assertThat(reached).isInstanceOfAny(String.class, Number.class);
    }
  }
}
