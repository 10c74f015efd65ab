package shop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.quarkus.LeaderOnly;
import io.quarkus.test.QuarkusExtensionTest;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.sql.Connection;
import javax.sql.DataSource;
import org.eclipse.microprofile.context.ManagedExecutor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A shutdown waits for a leader's task, even for longer than the lease. */
public class TaskAtShutdownTest {
  private static final String OUTCOME = "shop.task";

  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      Applications.of("incumbent.ttl=4s", Note.class)
          .setAfterUndeployListener(
              () -> assertThat(System.clearProperty(OUTCOME)).isEqualTo("stored"));

  @Inject Relay relay;

  @Test
  void startsATaskThatOutlastsTheLease() {
    relay.start();
  }

  @ApplicationScoped
  public static class Relay {
    @Inject ManagedExecutor executor;
    @Inject DataSource database;

    @LeaderOnly("relay")
    void start() {
      executor.submit(() -> {
        // Time is the subject.
        Thread.sleep(6_000);
        try (Connection connection = database.getConnection()) {
          connection
              .createStatement()
              .execute("UPDATE incumbent_fence SET token = token WHERE scope = 'none'");
        }
        return System.setProperty(OUTCOME, "stored");
      });
    }
  }
}
