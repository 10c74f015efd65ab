package dev.incumbent.fence.jdbc;

import static dev.incumbent.fence.jdbc.FencedDataSourceContract.count;
import static dev.incumbent.fence.jdbc.FencedDataSourceContract.insert;
import static dev.incumbent.fence.jdbc.FencedDataSourceContract.transactions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.StaleTokenException;
import java.sql.Connection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.support.TransactionTemplate;

/** Only what is specific to this pairing. Each driver is tested in full on its own server. */
@Tag("mariadb")
final class MysqlDriverOnMariadbTest {
  private final Database database = MysqlDatabase.mysql();

  /** The driver reports MySQL 5.5, and MySQL's query for lock holders fails on MariaDB. */
  @Test
  void s3_claimEndsTheStaleTransaction() throws Exception {
    Scene scene = Scene.claimed(database, 5);
    try (Connection holder = scene.openTransactionOfToken5()) {
      assertThat(SqlDialect.of(holder)).isEqualTo(SqlDialect.MARIADB);
      scene.write(holder, "stale", 5);
      scene.fence().claim(Scene.claim(6));
    }
    assertThatThrownBy(() -> Writes.write(scene.fence(), scene, 5))
        .isInstanceOf(StaleTokenException.class);
    Writes.write(scene.fence(), scene, 6);
    assertThat(scene.ledger()).containsExactly("order");
  }

  /** The driver enforces read-only mode itself and does not pass it on to MariaDB. */
  @Test
  void s3_checksAReadOnlyTransaction() throws Exception {
    FencedScene scene = FencedScene.created(database);
    scene.claim(5);
    scene.lead(5, () -> insert(scene, "there", 5));
    TransactionTemplate reading = transactions(scene);
    reading.setReadOnly(true);
    Integer read = scene.lead(5, () -> reading.execute(_ -> count(scene)));
    assertThat(read).isEqualTo(1);
    scene.claim(6);
    assertThatThrownBy(() -> scene.lead(5, () -> reading.execute(_ -> count(scene))))
        .isInstanceOf(StaleTokenException.class);
  }
}
