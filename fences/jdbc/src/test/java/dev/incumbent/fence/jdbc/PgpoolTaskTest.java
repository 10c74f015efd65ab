package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.StaleTokenException;
import dev.incumbent.testing.Pgpool;
import java.nio.file.Path;
import java.sql.Connection;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pgpool-II passes a script's commit to the standby even if its check fails on the primary. */
@Tag("pools")
final class PgpoolTaskTest {
  private static PostgresPair pair;

  @TempDir Path directory;

  @BeforeAll
  static void start() throws Exception {
    pair = new PostgresPair();
    pair.run("ALTER DATABASE postgres SET synchronous_commit = remote_apply");
  }

  @AfterAll
  static void stop() throws Exception {
    pair.stop();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void s3_commitsAHealthyTaskAndRejectsAStaleOne(boolean claimsDirectly) throws Exception {
    try (Pgpool pgpool = pair.startPgpool(directory)) {
      DataSource writes = new Database.Address(pgpool.url(), "postgres", "").dataSource();
      FencedScene scene =
          FencedScene.created(
              pair,
              FencedDataSource.builder(writes)
                  .claimsThrough(claimsDirectly ? pair.dataSource() : writes));
      scene.claim(5);
      TestLeadership work = scene.leadership(5);
      String insert = "INSERT INTO ledger VALUES ('" + scene.ledger().scope() + "', '%s', 0)";
      try (Connection first = scene.dataSource().getConnection();
          Connection second = scene.dataSource().getConnection()) {
        commit(work, first, insert.formatted("first"));
        commit(work, second, insert.formatted("second"));
        commit(work, first, insert.formatted("tenant"), "SET LOCAL search_path = pg_catalog");
        scene.claim(6);

        assertThatThrownBy(() -> commit(work, second, insert.formatted("stale")))
            .isInstanceOf(StaleTokenException.class);
      }
      assertThat(scene.entries()).containsExactlyInAnyOrder("first", "second", "tenant");
    }
  }

  private static void commit(TestLeadership work, Connection connection, String... statements)
      throws Exception {
    connection.setAutoCommit(false);
    FencedScene.inTask(work, () -> TaskContract.execute(connection, statements));
    connection.commit();
  }
}
