package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.testing.MysqlReplication;
import dev.incumbent.testing.MysqlServer;
import dev.incumbent.testing.ServerProgram;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A fence whose URL names a real primary and its writable replica. */
@Tag("mariadb")
@EnabledOnOs(OS.LINUX)
@Isolated("it counts threads")
final class WritableReplicaTest {
  @Test
  void skipsTheReplicaUntilItIsPromoted(@TempDir Path directory) throws Exception {
    try (MysqlReplication pair = MysqlReplication.start(ServerProgram.MARIADBD, directory)) {
      pair.resume();
      String url = pair.url("mariadb", "elections", MysqlServer.USER);
      DataSource database = DriverDataSource.of(url, Optional.empty(), Map.of());
      assertThat(port(database)).isEqualTo(pair.primary().port());
      pair.awaitReplica();

      String reversed = url.replaceFirst("//([^,]+),([^/]+)", "//$2,$1");
      assertThatThrownBy(() -> port(DriverDataSource.of(reversed, Optional.empty(), Map.of())))
          .hasMessageContaining("read_only = ON");

      // An agent opens a fence for each campaign.
      long checkers = countCheckers();
      for (int i = 0; i < 5; i++) {
        assertThat(port(DriverDataSource.of(url, Optional.empty(), Map.of()))).isPositive();
      }
      assertThat(countCheckers()).isLessThanOrEqualTo(checkers);

      pair.primary().stall();
      assertThatThrownBy(() -> port(database)).isInstanceOf(SQLException.class);
      pair.primary().stop();
      assertThatThrownBy(() -> port(database)).isInstanceOf(SQLException.class);

      MysqlReplication.execute(pair.replica(), "STOP REPLICA");
      assertThat(port(database)).isEqualTo(pair.replica().port());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"mariadb://%s/db?connectTimeout=200", "mysql://%s/db?socketTimeout=200"})
  void waitsForALimitedLoginNoLongerThanTheUrlAllows(String form) throws Exception {
    // Like a stalled server, it accepts connections and sends nothing.
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
      String url = "jdbc:" + form.formatted("127.0.0.1:" + silent.getLocalPort());
      DataSource database = new DriverDataSource(url, "user", "password");
      for (int i = 0; i < 3; i++) {
        assertThatThrownBy(database::getConnection).isInstanceOf(SQLException.class);
      }
      long begunNanos = System.nanoTime();
      assertThatThrownBy(database::getConnection).hasMessageContaining("does not answer logins");
      assertThat(Duration.ofNanos(System.nanoTime() - begunNanos).toSeconds()).isLessThan(10);
    }
  }

  private static long countCheckers() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(it -> it.getName().startsWith("incumbent-jdbc-replicas"))
        .count();
  }

  private static int port(DataSource database) throws SQLException {
    try (Connection connection = database.getConnection()) {
      return Integer.parseInt(UnnamedStatements.column(connection, "SELECT @@port").getFirst());
    }
  }
}
