package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.UnavailableException;
import java.sql.SQLException;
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
    database.run("SET GLOBAL read_only = 1");
    try {
      database.run("INSERT INTO ledger VALUES ('" + scene.scope() + "', 'past the fence', 0)");
      assertThatThrownBy(() -> Writes.write(scene.fence(), scene, 5))
          .isInstanceOf(SQLException.class)
          .hasMessageContaining("needs the primary");
      assertThatThrownBy(() -> scene.fence().claim(Scene.claim(6)))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("needs the primary");
    } finally {
      database.run("SET GLOBAL read_only = 0");
    }
    assertThat(scene.ledger()).containsExactly("past the fence");
    assertThat(scene.fenceToken()).isEqualTo(5);
  }
}
