package shop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.jobs.JobQueue;
import io.quarkus.test.QuarkusExtensionTest;
import jakarta.inject.Inject;
import jakarta.transaction.UserTransaction;
import java.sql.Connection;
import java.sql.ResultSet;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A service without handlers, with the test properties of the guide. */
public class EnqueueOnlyTest {
  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      Applications.of(
          """
          %test.incumbent.coordinator=mem:${quarkus.uuid}
          %test.incumbent.fenced=false
          %test.incumbent.jobs.cron-enabled=false
          """);

  @Inject JobQueue queue;
  @Inject DataSource database;
  @Inject UserTransaction transaction;

  @Test
  void theStartCreatesTheTableInTheTemporarySchema() throws Exception {
    try (Connection connection = database.getConnection();
        ResultSet table = connection.getMetaData().getTables(null, null, "INCUMBENT_QUEUE", null)) {
      assertThat(table.next()).isTrue();
      assertThat(table.getString("TABLE_SCHEM")).startsWith("incumbent_test_");
    }

    transaction.begin();
    queue.enqueueOrReplace("later", "rolled back");
    transaction.rollback();
    queue.enqueueOrReplace("later", "alone");

    assertThat(queue.find("later", "rolled back")).isEmpty();
    assertThat(queue.find("later", "alone")).isPresent();
  }
}
