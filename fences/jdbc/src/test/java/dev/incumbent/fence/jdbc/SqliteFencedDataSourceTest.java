package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.RejectedException;
import java.sql.Connection;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("sqlite")
final class SqliteFencedDataSourceTest extends FencedDataSourceContract {
  /** Not shared: SQLite rejects a write beside an open result if another connection has written. */
  private static final Database DATABASE = SqliteDatabase.withWriteAheadLog();

  @Override
  Database database() {
    return DATABASE;
  }

  @Test
  void s3_holdsTheLockThroughANestedTransactionThatIsRolledBack() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    assertThat(writeAfterNested(scene, () -> assertThat(isLocked(scene)).isTrue())).isTrue();
    assertThat(scene.entries()).containsExactly("kept");
  }

  /** In this mode, the driver takes the write lock again as part of each rollback. */
  @Test
  void failedStatementKeepsAWrappedConnectionInImmediateMode() throws Exception {
    String url = database().address().url() + "&transaction_mode=IMMEDIATE";
    failWhileReading(new Database.Address(url, "", "").dataSource());
  }

  @Test
  void namesTheOptOutOnlyIfTheFencesTransactionIsTheCause() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    try (Connection connection = scene.dataSource().getConnection()) {
      for (String sql : List.of("VACUUM", "PRAGMA synchronous = FULL")) {
        assertThatThrownBy(() -> scene.lead(5, () -> connection.createStatement().execute(sql)))
            .hasMessageContaining("@Unfenced");
      }
      assertThatThrownBy(() -> scene.lead(5, () -> connection.createStatement().execute("VACUM")))
          .hasMessageNotContaining("@Unfenced");
    }
  }

  @Test
  void rejectsASchemaNameThatIsInvalidOrUseless() {
    FencedDataSource.Builder builder = FencedDataSource.builder(database().dataSource());
    assertThatThrownBy(builder.schema("a\".b")::build).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(builder.schema("app").build()::create)
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("no schema, because SQLite has none");
  }

  @Test
  void reportsThatNoClaimCanEndAWriter() throws Exception {
    assertThat(FencedDataSource.of(database().dataSource()).findEvictionProblem().orElseThrow())
        .contains("SQLite has no sessions");
  }

  @Override
  String shortWait() {
    return "PRAGMA busy_timeout = 100";
  }
}
