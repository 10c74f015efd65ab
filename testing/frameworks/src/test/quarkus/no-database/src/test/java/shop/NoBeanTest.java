package shop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.quarkus.ClusterJob;
import dev.incumbent.quarkus.ClusterLock;
import io.quarkus.test.QuarkusExtensionTest;
import jakarta.enterprise.inject.Produces;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

public class NoBeanTest {
  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      new QuarkusExtensionTest()
          .withEmptyApplication()
          .assertException(it ->
              assertThat(it)
                  .hasStackTraceContaining("NoBeanTest$Invoices has Incumbent's annotations")
                  .hasStackTraceContaining("NoBeanTest$Orders has Incumbent's annotations"));

  @Test
  void failsTheBuild() {}

  @Produces
  Orders orders() {
    return new Orders();
  }

  @jakarta.enterprise.inject.Vetoed
  public static class Orders {
    @ClusterLock(name = "orders")
    void pay() {}
  }

  public static class Invoices {
    @ClusterJob(name = "invoices", cron = "@daily")
    void invoice() {}
  }
}
