package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

@Tag("postgresql")
final class PostgresStaleReadTest {
  @Test
  void s3_aStaleReadEndsTheLeadershipOnThePrimaryButNotOnAStandby() throws Exception {
    PostgresPair pair = new PostgresPair();
    try {
      FencedScene scene = FencedScene.created(pair);
      scene.claim(6);
      Await.until(() -> hasClaim(pair, scene));
      PGSimpleDataSource standby = new PGSimpleDataSource();
      standby.setUrl(pair.urlOfBoth() + "?targetServerType=secondary&user=postgres");

      assertThat(remainingAfterRead(scene, FencedDataSource.of(standby))).isPositive();
      assertThat(remainingAfterRead(scene, scene.dataSource())).isZero();
    } finally {
      pair.stop();
    }
  }

  private static boolean hasClaim(PostgresPair pair, FencedScene scene) {
    try {
      return pair.onStandby(scene.space().election().value()).token() == 6;
    } catch (SQLException | RuntimeException _) {
      return false; // The row has not arrived yet.
    }
  }

  private static Duration remainingAfterRead(FencedScene scene, FencedDataSource source)
      throws Exception {
    return scene.lead(
        5,
        () -> {
          try (Connection connection = source.getConnection()) {
            connection.setReadOnly(true);
            connection.setAutoCommit(false);
            assertThatThrownBy(() -> connection.createStatement().executeQuery("SELECT 1"))
                .isInstanceOf(StaleTokenException.class);
          }
          return CurrentLeadership.find().orElseThrow().remaining();
        });
  }
}
