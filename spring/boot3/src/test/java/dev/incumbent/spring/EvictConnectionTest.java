package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code evictConnection} on the HikariCP bean that the starter has fenced. */
@Tag("spring")
@Tag("ci")
class EvictConnectionTest {
  private static PostgresServer server;
  private static Replica replica;
  private static HikariDataSource pool;

  @BeforeAll
  static void start() throws Exception {
    server = PostgresServer.begin();
    replica = Replica.start(List.of(), "a", server.url(), "incumbent.ttl=60s");
    pool = replica.bean(HikariDataSource.class);
  }

  @AfterAll
  static void stop() throws Exception {
    replica.close();
    server.stop();
  }

  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void endsTheSessionOfAnOpenConnection(boolean inJob, boolean inTransaction) throws Exception {
    Callable<Integer> evict =
        () -> {
          try (Connection connection = pool.getConnection()) {
            connection.setAutoCommit(!inTransaction);
            int session = select(connection, "pg_backend_pid()");
            pool.evictConnection(connection);
            awaitEnd(session);
            return session;
          }
        };
    FutureTask<Integer> task = new FutureTask<>(evict);
    if (inJob) {
      Jobs jobs = replica.bean(Jobs.class);
      jobs.schedule(JobDefinition.onRequest("evict-" + inTransaction), _ -> task.run());
      jobs.runNow("evict-" + inTransaction);
    } else {
      task.run();
    }
    task.get();
  }

  @Test
  void endsTheSessionOfAConnectionThatWasReturned() throws Exception {
    Connection connection = pool.getConnection();
    int session = select(connection, "pg_backend_pid()");
    connection.close();

    pool.evictConnection(connection);

    awaitEnd(session);
  }

  @Test
  void ignoresAConnectionThatIsNotThePools() throws Exception {
    try (Connection connection = DriverManager.getConnection(server.url())) {
      pool.evictConnection(connection);

      assertThat(select(connection, "1")).isOne();
    }
  }

  private static void awaitEnd(int session) throws SQLException {
    try (Connection observer = DriverManager.getConnection(server.url())) {
      String count = "count(*) FROM pg_stat_activity WHERE pid = " + session;
      Await.until("the session has ended", () -> select(observer, count) == 0);
    }
  }

  private static int select(Connection connection, String what) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT " + what)) {
      rows.next();
      return rows.getInt(1);
    }
  }
}
