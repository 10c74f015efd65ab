package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.jdbc.core.JdbcTemplate;

@Tag("postgresql")
@Tag("ci")
final class PostgresFencedDataSourceTest extends FencedSessionsContract {
  @Override
  Database database() {
    return PostgresDatabase.require();
  }

  @Test
  void readsWhereACommandHasForbiddenToWrite() throws Exception {
    readWhereACommandHasForbiddenToWrite();
  }

  @Test
  void propagatesDatabaseErrorsAtCommit() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    database()
        .run(
            "CREATE TABLE IF NOT EXISTS once (i INT UNIQUE DEFERRABLE INITIALLY DEFERRED)",
            "DELETE FROM once",
            "INSERT INTO once VALUES (1)");
    JdbcTemplate template = new JdbcTemplate(scene.dataSource());
    assertThatThrownBy(() ->
            scene.lead(
                5,
                () ->
                    transactions(scene)
                        .execute(_ -> template.update("INSERT INTO once VALUES (1)"))))
        .isInstanceOf(DataIntegrityViolationException.class);
    scene.lead(5, () -> inTransaction(scene, "the next", 5));
    assertThat(scene.entries()).containsExactly("the next");
  }

  @Override
  String shortWait() {
    return "SET lock_timeout = 100";
  }
}
