package shop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.quarkus.ClusterJob;
import io.quarkus.test.QuarkusExtensionTest;
import jakarta.enterprise.context.ApplicationScoped;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Quarkus rejects it too, unless the application has turned that off. */
public class PrivateJobTest {
  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      new QuarkusExtensionTest()
          .withEmptyApplication()
          .overrideConfigKey("quarkus.arc.fail-on-intercepted-private-method", "false")
          .assertException(it ->
              assertThat(it)
                  .hasStackTraceContaining(
                      "private or static method shop.PrivateJobTest$Invoices.invoice()"));

  @Test
  void failsTheBuild() {}

  @ApplicationScoped
  public static class Invoices {
    @ClusterJob(name = "invoices", cron = "@daily")
    private void invoice() {}
  }
}
