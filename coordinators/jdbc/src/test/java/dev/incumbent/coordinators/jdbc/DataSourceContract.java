package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.hosts.Ports;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Leading;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What elections in the application's own database promise beside the application's use of it. */
@Timeout(120)
abstract class DataSourceContract {
  static final Duration TTL = Duration.ofSeconds(3);
  private static final int POOL = 5;

  abstract StoreServer server();

  /** As applications have it: made at its first use, and JPA's commit by hand. */
  static HikariDataSource pool(String url) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    pool.setMaximumPoolSize(POOL);
    pool.setAutoCommit(false);
    return pool;
  }

  static Coordinator connect(HikariDataSource pool, String label) {
    return JdbcProvider.connect(pool, ClientConfig.of(label).withTtl(TTL));
  }

  /**
   * Takes all connections that the pool still gives.
   *
   * @param due so many are waited for patiently: the pool may have to make them first
   */
  private static List<Connection> empty(HikariDataSource pool, int due) throws SQLException {
    List<Connection> taken = new ArrayList<>();
    while (taken.size() < due) {
      taken.add(pool.getConnection());
    }
    pool.setConnectionTimeout(1_000);
    while (true) {
      try {
        taken.add(pool.getConnection());
      } catch (SQLException _) {
        return taken;
      }
    }
  }

  private static void giveBack(List<Connection> taken) throws SQLException {
    for (Connection one : taken) {
      one.close();
    }
  }

  @Test
  void keepsALeadershipWhileTheApplicationHasEmptiedItsPool() throws Exception {
    try (HikariDataSource pool = pool(server().url());
        Coordinator coordinator = connect(pool, "a")) {
      Leadership leadership = Leading.within(Leading.lead(coordinator, "a"));

      List<Connection> taken = empty(pool, 1);

      assertThat(taken).isNotEmpty();
      assertThat(leadership.stopSignal().await(TTL.multipliedBy(3))).isFalse();
      leadership.requireValid();
      giveBack(taken);
    }
  }

  @Test
  void leavesThePoolAsItWas() throws Exception {
    try (HikariDataSource pool = pool(server().url())) {
      try (Coordinator coordinator = connect(pool, "a")) {
        Leading.within(Leading.lead(coordinator, "b"));
      }

      List<Connection> taken = empty(pool, POOL);

      assertThat(taken).hasSize(POOL);
      for (Connection one : taken) {
        assertThat(one.isValid(5)).isTrue();
        assertThat(one.getAutoCommit()).isFalse();
        assertThat(one.getNetworkTimeout()).isZero();
      }
      giveBack(taken);
    }
  }

  @Test
  void returnsEachConnectionOnce() throws Exception {
    GivenBack givenBack = new GivenBack();
    try (HikariDataSource pool = pool(server().url())) {
      try (Coordinator coordinator =
          JdbcProvider.connect(givenBack.counted(pool), ClientConfig.of("a").withTtl(TTL))) {
        Leading.within(Leading.lead(coordinator, "d"));
      }
      assertThat(givenBack.times()).isNotEmpty();
      while (givenBack.times().contains(0)) {
        Thread.sleep(10);
      }
      // Long enough for a second one.
      Thread.sleep(200);
    }
    assertThat(givenBack.times()).containsOnly(1);
  }

  @Test
  void reportsAnUnreachableDatabaseImmediately() throws Exception {
    String nowhere = server().url(Ports.free());
    try (HikariDataSource pool = pool(nowhere)) {
      assertThatThrownBy(() -> connect(pool, "a"))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("cannot get a connection from the application's data source: ")
          .hasMessageContaining("onnection refused")
          .hasMessageNotContaining("not-to-be-shown");
    }
  }
}
