package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.FencedDataSource;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

final class RejectedLoginTest {
  @Test
  void isNotBlamedOnTheFencesTable() throws Exception {
    String url = "jdbc:h2:mem:" + UUID.randomUUID();
    JdbcDataSource rejected = new JdbcDataSource();
    rejected.setURL(url);
    rejected.setUser("unknown");
    Connection keepsDatabase = DriverManager.getConnection(url, "owner", "secret");
    try (keepsDatabase;
        Incumbent incumbent = Incumbent.connect("mem:" + UUID.randomUUID());
        Jobs jobs = Jobs.builder(incumbent, FencedDataSource.of(rejected)).build()) {
      assertThatThrownBy(() -> jobs.schedule(JobDefinition.onRequest("daily"), _ -> {}))
          .hasMessageContainingAll("Wrong user name or password", "Check the database's URL")
          .hasMessageNotContaining("R__incumbent_fence");
    }
  }
}
