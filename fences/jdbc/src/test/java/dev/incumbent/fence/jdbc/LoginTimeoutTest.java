package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.coordinators.jdbc.internal.ApplicationPool;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LoginTimeoutTest {
  @Test
  @Tag("postgresql")
  void aPoolConnectsAgainAfterALoginThatIsNeverAnswered() throws Exception {
    try (HikariDataSource pool = new HikariDataSource();
        ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      silent.setSoTimeout(60_000);
      pool.setJdbcUrl(
          "jdbc:postgresql://127.0.0.1:" + silent.getLocalPort() + "/app?sslmode=disable");
      pool.setInitializationFailTimeout(-1);
      pool.setConnectionTimeout(250);

      assertThatThrownBy(FencedDataSource.of(pool)::getConnection).isInstanceOf(SQLException.class);

      try (Socket first = silent.accept();
          Socket second = silent.accept()) {
        assertThat(second.getPort()).isNotEqualTo(first.getPort());
      }
    }
  }

  @Test
  void limitsOnlyPostgresLoginsThatHaveNoTimeout() {
    try (HikariDataSource pool = new HikariDataSource()) {
      pool.setJdbcUrl("jdbc:h2:mem:");
      ApplicationPool.limitLogins(pool);
      assertThat(pool.getDataSourceProperties()).isEmpty();

      pool.setJdbcUrl("jdbc:postgresql:app");
      ApplicationPool.limitLogins(pool);
      assertThat(pool.getDataSourceProperties()).containsEntry("loginTimeout", "30");

      pool.addDataSourceProperty("loginTimeout", "0");
      ApplicationPool.limitLogins(pool);
      assertThat(pool.getDataSourceProperties()).containsEntry("loginTimeout", "0");
    }
  }
}
