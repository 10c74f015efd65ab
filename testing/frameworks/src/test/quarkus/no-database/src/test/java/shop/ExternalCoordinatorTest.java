package shop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.quarkus.ClusterLock;
import dev.incumbent.quarkus.LeaderOnly;
import dev.incumbent.quarkus.LockKey;
import io.quarkus.test.QuarkusUnitTest;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The application has no Agroal, transactions, health checks or Micrometer. */
public class ExternalCoordinatorTest {
  @RegisterExtension
  static final QuarkusUnitTest APPLICATION =
      new QuarkusUnitTest()
          .withEmptyApplication()
          .overrideConfigKey("incumbent.coordinator", "mem:shop")
          .overrideConfigKey("incumbent.candidate", "blue");

  @Inject Work work;

  @Test
  void leadsAndLocks() {
    assertThat(work.lead()).isEqualTo("blue");
    assertThat(work.lock("a")).startsWith("orders/lock/");
  }

  @ApplicationScoped
  public static class Work {
    @LeaderOnly("relay")
    String lead() {
      return CurrentLeadership.find().orElseThrow().candidate().value();
    }

    @ClusterLock(name = "orders")
    String lock(@LockKey String id) {
      return CurrentLeadership.find().orElseThrow().election().value();
    }
  }
}
