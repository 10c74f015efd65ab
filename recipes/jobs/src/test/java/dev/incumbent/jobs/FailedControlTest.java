package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.test.TestCoordinator;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** A failed write is reported as not applied only if its error proves that. */
final class FailedControlTest {
  @ParameterizedTest
  @CsvSource({
    "PostgreSQL: connection lost, 08006, 0, OUTCOME_UNKNOWN",
    "H2: connection lost, 90067, 90067, OUTCOME_UNKNOWN",
    "MariaDB: session killed, 70100, 1927, OUTCOME_UNKNOWN",
    "MariaDB: driver failed over, 25S03, 0, OUTCOME_UNKNOWN",
    "MySQL: error during the commit, HY000, 1180, OUTCOME_UNKNOWN",
    "MySQL: driver's timeout, , 0, OUTCOME_UNKNOWN",
    "PostgreSQL: no privilege, 42501, 0, UNAVAILABLE",
    "H2: no privilege, 90096, 90096, UNAVAILABLE",
    "H2: concurrent update, 90131, 90131, UNAVAILABLE",
    "MySQL: lock wait timeout, HY000, 1205, UNAVAILABLE",
    "SQLite: busy, , 5, UNAVAILABLE"
  })
  void reportsWhetherAPauseMayHaveBeenApplied(
      String message, String state, int code, FailureCode expected) {
    try (HikariDataSource pool = new HikariDataSource();
        TestCoordinator coordinator = TestCoordinator.start();
        Incumbent incumbent = coordinator.connect()) {
      pool.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID());
      try (Jobs jobs = Jobs.builder(incumbent, FencedDataSource.of(pool)).build()) {
        jobs.schedule(JobDefinition.onRequest("job"), _ -> {});
      }
      JobStore store = JobStore.of(failingUpdates(pool, new SQLException(message, state, code)));

      assertThatThrownBy(() -> store.pause("job"))
          .isInstanceOfSatisfying(
              IncumbentException.class, it -> assertThat(it.code()).isEqualTo(expected));
    }
  }

  private static DataSource failingUpdates(DataSource pool, SQLException error) {
    return new DelegatingDataSource(pool) {
      @Override
      public Connection getConnection() throws SQLException {
        Connection real = pool.getConnection();
        return (Connection)
            Proxy.newProxyInstance(
                FailedControlTest.class.getClassLoader(),
                new Class<?>[] {Connection.class},
                (_, method, args) -> {
                  if (args != null && args[0] instanceof String sql && sql.startsWith("UPDATE")) {
                    throw error;
                  }
                  return method.invoke(real, args);
                });
      }
    };
  }
}
