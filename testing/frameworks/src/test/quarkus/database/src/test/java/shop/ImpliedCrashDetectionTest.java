package shop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.quarkus.LeaderOnly;
import io.quarkus.test.QuarkusExtensionTest;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** This pool is too small for an explicit {@code incumbent.detect-crashes}. */
public class ImpliedCrashDetectionTest {
  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      Applications.of(
          """
          quarkus.datasource.jdbc.max-size=5
          incumbent.coordinator=jdbc:h2:./target/elections-%s
          incumbent.fast-failover=true
          """
              .formatted(UUID.randomUUID()));

  @Inject Work work;

  @Test
  void fastFailoverFailsNoStartup() {
    assertThat(work.lead()).isEqualTo("led");
  }

  @ApplicationScoped
  public static class Work {
    @LeaderOnly("relay")
    String lead() {
      return "led";
    }
  }
}
