package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.kit.store.TcpProxy;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * MariaDB's driver, told of several servers, connects anew by itself when a connection was lost,
 * and says so in words of its own.
 */
@Tag("mariadb")
final class MariadbReconnectTest {
  /** Where every answer comes, no slow one may pass for a lost connection. */
  private static final String PATIENT = "&socketTimeout=30000";

  private final MysqlDatabase database = MysqlDatabase.mariadb();

  @Test
  void reportsAnUnknownOutcomeIfTheDriverReconnectsAtCommit() throws Exception {
    Scene scene = Scene.claimed(database, 5);
    try (TcpProxy proxy = new TcpProxy(database.port())) {
      // Only its timeout tells the driver of the answer that never comes.
      JdbcFence fence =
          JdbcFence.of(through(proxy, "&socketTimeout=1000"), scene.scope(), "ledger");
      proxy.swallowRepliesTo("COMMIT");
      assertThatThrownBy(() -> Writes.write(fence, scene, 5))
          .isInstanceOf(OutcomeUnknownException.class)
          .hasCauseInstanceOf(SQLException.class);
    }
    assertThat(scene.ledger()).containsExactly("order");
  }

  @Test
  void s3_tellsTheLeaderWhoseSessionAClaimEnded() throws Exception {
    assertThat(writeAfterAClaim("")).isInstanceOf(StaleTokenException.class);
  }

  /** The driver would run the check again, and not look at its answer. */
  @Test
  void s3_refusesADriverThatRepeatsTransactions() throws Exception {
    assertThat(writeAfterAClaim("&transactionReplay=true"))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("transactionReplay");
  }

  /** Returns what a leader is told whose successor claims within its transaction. */
  private Throwable writeAfterAClaim(String settings) throws Exception {
    Scene scene = Scene.claimed(database, 5);
    try (TcpProxy proxy = new TcpProxy(database.port())) {
      JdbcFence fence = JdbcFence.of(through(proxy, PATIENT + settings), scene.scope(), "ledger");
      Throwable told =
          catchThrowable(() ->
              fence.transaction(
                  Scene.writer(5),
                  connection -> {
                    scene.write(connection, "while it led", 5);
                    claim6(scene);
                    scene.write(connection, "too late", 5);
                    return true;
                  }));
      assertThat(scene.ledger()).isEmpty();
      return told;
    }
  }

  private static void claim6(Scene scene) {
    try {
      scene.fence().claim(Scene.claim(6));
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Two ways to one server, of which the first can be cut. */
  private DataSource through(TcpProxy proxy, String settings) {
    String url =
        database
            .address()
            .url()
            .replaceFirst(
                "//127.0.0.1:(\\d+)", "sequential://127.0.0.1:" + proxy.port() + ",127.0.0.1:$1");
    return new Database.Address(
            url + settings, database.address().user(), database.address().password())
        .dataSource();
  }
}
