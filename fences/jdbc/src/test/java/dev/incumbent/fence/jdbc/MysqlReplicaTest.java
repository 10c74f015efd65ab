package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.UnavailableException;
import dev.incumbent.testing.MysqlServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** A replica that an administrator may write to, and where nobody's claim arrives in time. */
@Tag("mariadb")
@Isolated("it makes the server that others use read-only")
final class MysqlReplicaTest {
  @Test
  void s3_refusesWritesAndClaimsAlsoToAnAdministrator() throws Exception {
    Database database = MysqlDatabase.mariadb();
    Scene scene = Scene.claimed(database, 5);
    JdbcFence ordinary =
        JdbcFence.of(MysqlDatabase.mariadb().user("ordinary"), scene.scope(), "ledger");
    database.run("SET GLOBAL read_only = 1");
    try {
      database.run("INSERT INTO ledger VALUES ('" + scene.scope() + "', 'past the fence', 0)");
      assertThatThrownBy(() -> Writes.write(scene.fence(), scene, 5))
          .isInstanceOf(SQLException.class)
          .hasMessageContaining("requires the primary");
      assertThatThrownBy(() -> Writes.write(ordinary, scene, 5))
          .hasMessageContainingAll("is to a standby", "requires the primary");
      assertThatThrownBy(() -> scene.fence().claim(Scene.claim(6)))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("requires the primary");
    } finally {
      database.run("SET GLOBAL read_only = 0");
    }
    assertThat(scene.ledger()).containsExactly("past the fence");
    assertThat(scene.fenceToken()).isEqualTo(5);
  }

  @Test
  void aTaskNeedsOnlyALease() throws Exception {
    MysqlDatabase database = MysqlDatabase.mariadb();
    FencedScene scene = FencedScene.created(database, database.user("ordinary"));
    scene.claim(5);
    database.run("SET GLOBAL read_only = 1");
    try {
      assertThat(
              FencedScene.inTask(scene.leadership(5), () -> FencedDataSourceContract.count(scene)))
          .isZero();
    } finally {
      database.run("SET GLOBAL read_only = 0");
    }
  }

  /** A proxy that splits reads from writes sends a read-only transaction to a replica. */
  @Test
  void runsAQueryInAnOrdinaryTransactionIfItWouldStreamFromAReplica() throws Exception {
    Database database = MysqlDatabase.mariadb();
    DataSource splitting =
        new DataSourceAround(database.dataSource()) {
          @Override
          Connection changed(Connection connection) {
            return ConnectionAround.beforeStatement(
                ConnectionAround.beforeStatement(
                    connection, "COMMIT", _ -> database.run("SET GLOBAL read_only = 0")),
                "START TRANSACTION READ ONLY",
                _ -> database.run("SET GLOBAL read_only = 1"));
          }
        };
    FencedScene scene = FencedScene.created(database, splitting);
    scene.claim(5);
    try (Connection connection = scene.lead(5, scene.dataSource()::getConnection);
        Statement statement = connection.createStatement()) {
      statement.setFetchSize(1);
      assertThat(statement.executeQuery("SELECT 1").next()).isTrue();
    } finally {
      database.run("SET GLOBAL read_only = 0");
    }
  }

  /** Some managed replicas leave {@code read_only} off. */
  @Test
  void s3_refusesAServerWhoseStorageEngineIsReadOnly() throws Exception {
    MysqlServer server = MysqlServer.mariadb();
    try {
      String url = server.url(server.port(), "elections");
      DataSource database =
          new Database.Address(url, MysqlServer.USER, MysqlServer.PASSWORD).dataSource();
      JdbcFence fence = JdbcFence.of(database, "orders", "ledger");
      fence.create();
      fence.createScope(Scene.SPACE);
      fence.claim(Scene.claim(5));
      server.restartWith("--innodb-read-only");
      assertThatThrownBy(() -> fence.transaction(Scene.writer(5), _ -> true))
          .hasMessageContaining("requires the primary");
      assertThatThrownBy(() -> fence.claim(Scene.claim(5)))
          .hasMessageContaining("requires the primary");
    } finally {
      server.stop();
    }
  }
}
