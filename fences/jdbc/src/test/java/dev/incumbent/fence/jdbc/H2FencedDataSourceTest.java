package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.RejectedException;
import java.sql.Connection;
import java.sql.Statement;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

final class H2FencedDataSourceTest extends FencedSessionsContract {
  @Override
  Database database() {
    return H2Database.INSTANCE;
  }

  /** The row by which elections make their own has gone with the others. */
  @Test
  void refusesClaimsOnceTheTableWasEmptied() throws Exception {
    JdbcDataSource memory = new JdbcDataSource();
    memory.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    FencedDataSource fenced = FencedDataSource.of(memory);
    fenced.create();
    fenced.fence().claim(Scene.claim(5));
    try (Connection connection = memory.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("DELETE FROM incumbent_fence");
    }
    assertThatThrownBy(() -> fenced.fence().claim(Scene.claim(6)))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("all claims and writes are rejected");
  }

  @Override
  String shortWait() {
    return "SET LOCK_TIMEOUT 100";
  }
}
