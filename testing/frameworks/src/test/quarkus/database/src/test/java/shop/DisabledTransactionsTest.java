package shop;

import dev.incumbent.quarkus.ClusterJob;
import io.quarkus.test.QuarkusExtensionTest;
import jakarta.inject.Singleton;
import jakarta.transaction.Transactional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Each attempt would commit its writes, fail to complete, and be repeated. */
public class DisabledTransactionsTest {
  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      Applications.failing(
          "does not take part in transactions", "quarkus.datasource.jdbc.transactions=disabled");

  @Test
  void failsTheStart() {}

  @Singleton
  public static class Billing {
    @ClusterJob(name = "bill", cron = "@daily")
    @Transactional
    void bill() {}
  }
}
