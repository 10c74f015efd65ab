package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("sqlite")
final class SqliteFencedDataSourceTest extends FencedDataSourceContract {
  @Override
  Database database() {
    return SqliteDatabase.WRITE_AHEAD_LOG;
  }

  @Test
  void s3_holdsTheLockThroughANestedTransactionThatIsRolledBack() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    assertThat(writeAfterNested(scene, () -> assertThat(isLocked(scene)).isTrue())).isTrue();
    assertThat(scene.entries()).containsExactly("kept");
  }

  @Override
  String shortWait() {
    return "PRAGMA busy_timeout = 100";
  }
}
