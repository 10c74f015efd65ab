package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alibaba.druid.pool.DruidDataSource;
import com.alibaba.druid.wall.WallConfig;
import com.alibaba.druid.wall.WallFilter;
import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class DruidWallTest {
  @Test
  @Tag("mariadb")
  void rejectsTheDefaultFilterAndWorksWithTheAdvisedSettingsOnMariadb() throws Exception {
    check(
        MysqlDatabase.mariadb(),
        "noneBaseStatementAllow",
        it -> it.setNoneBaseStatementAllow(true));
  }

  @Test
  @Tag("postgresql")
  void rejectsTheDefaultFilterAndWorksWithTheAdvisedSettingsOnPostgres() throws Exception {
    check(PostgresDatabase.require(), "multiStatementAllow", DruidWallTest::adviceOnPostgres);
  }

  /** The filter rejects the savepoint that precedes a task's check with its commit. */
  @Test
  @Tag("postgresql")
  void commitsATaskIfAKnownWrapperHidesTheFilter() throws Exception {
    Database database = PostgresDatabase.require();
    try (DruidDataSource pool = walled(database);
        HikariDataSource wrapper = new HikariDataSource()) {
      pool.init();
      adviceOnPostgres(pool.unwrap(WallFilter.class).getConfig());
      wrapper.setDataSource(pool);
      wrapper.setMaximumPoolSize(1);
      FencedScene scene = FencedScene.created(database, wrapper);
      scene.claim(5);
      TestLeadership work = scene.leadership(5);
      for (String entry : List.of("first", "second", "third")) {
        FencedScene.inTask(work, () -> FencedDataSourceContract.insert(scene, entry, 5));
      }

      assertThat(scene.entries()).containsExactlyInAnyOrder("first", "second", "third");
    }
  }

  private static void adviceOnPostgres(WallConfig config) {
    config.setCommentAllow(true);
    config.setMultiStatementAllow(true);
    config.setStrictSyntaxCheck(false);
  }

  private static DruidDataSource walled(Database database) throws SQLException {
    DruidDataSource pool = new DruidDataSource() {};
    pool.setUrl(database.address().url());
    pool.setUsername(database.address().user());
    pool.setPassword(database.address().password());
    pool.setFilters("wall");
    return pool;
  }

  private static void check(Database database, String advice, Consumer<WallConfig> remedy)
      throws Exception {
    try (DruidDataSource pool = walled(database)) {
      assertThatThrownBy(() -> FencedDataSource.of(pool)).hasMessageContaining(advice);
      pool.init();
      assertThatThrownBy(() -> FencedDataSource.of(pool)).hasMessageContaining(advice);

      remedy.accept(pool.unwrap(WallFilter.class).getConfig());
      FencedScene scene = FencedScene.created(database, FencedDataSource.builder(pool));
      scene.claim(5);
      Connection stale = scene.lead(5, scene.dataSource()::getConnection);
      stale.setAutoCommit(false);
      scene.ledger().write(stale, "stale", 5);
      scene.claim(6);
      scene.lead(6, () -> FencedDataSourceContract.insert(scene, "current", 6));

      assertThat(scene.entries()).containsExactly("current");

      DataSource wrapped =
          new DataSourceAround(pool) {
            @Override
            Connection changed(Connection connection) {
              return ConnectionAround.beforeCommit(connection, _ -> {});
            }
          };
      FencedScene hidden = FencedScene.created(database, wrapped);
      hidden.claim(5);
      hidden.lead(5, () -> FencedDataSourceContract.insert(hidden, "behind a wrapper", 5));
      assertThat(hidden.entries()).containsExactly("behind a wrapper");
    }
  }
}
