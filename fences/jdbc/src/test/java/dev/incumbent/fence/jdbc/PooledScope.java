package dev.incumbent.fence.jdbc;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.kit.fence.FenceUnderTest;
import java.sql.Connection;
import java.util.concurrent.TimeUnit;

/** The fence on pooled connections, with a control that checks and writes separately. */
final class PooledScope {
  private PooledScope() {}

  static FenceUnderTest on(Database database) throws Exception {
    Scene scene = Scene.created(database);
    HikariDataSource pool = pool(database);
    // Claims terminate the writers' sessions, so the reads have a pool of their own.
    HikariDataSource reader = pool(database);
    JdbcFence fence = JdbcFence.of(pool, scene.scope(), "ledger");
    return FenceUnderTest.of(
            Scene.SPACE,
            scene::fence,
            (claim, effect) -> Writes.write(fence, scene, Scene.writer(claim), effect),
            () -> {
              try (Connection connection = reader.getConnection()) {
                return scene.read(connection);
              }
            })
        .splitWrites((claim, effect) -> {
          // The control: the check commits, and the write follows in a transaction of its own.
          fence.transaction(Scene.writer(claim), _ -> true);
          // Stands for a short pause: a write is late only if a claim and a read fit in here.
          TimeUnit.MILLISECONDS.sleep(effect.hashCode() & 31);
          try (Connection connection = pool.getConnection()) {
            scene.write(connection, effect, claim.token().value());
          }
        })
        .clearedBy(() -> database.run("DELETE FROM ledger WHERE scope = '" + scene.scope() + "'"))
        .closedBy(() -> {
          pool.close();
          reader.close();
        });
  }

  private static HikariDataSource pool(Database database) {
    HikariDataSource pool = new HikariDataSource();
    pool.setDataSource(database.dataSource());
    pool.setMinimumIdle(0);
    return pool;
  }
}
