package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.quarkus.ClusterLock;
import dev.incumbent.quarkus.LeaderOnly;
import dev.incumbent.quarkus.LockKey;
import io.quarkus.test.QuarkusExtensionTest;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Shutdown;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The application has no Agroal, transactions, health checks or Micrometer. */
public class ExternalCoordinatorTest {
  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      new QuarkusExtensionTest()
          .withEmptyApplication()
          .overrideConfigKey("incumbent.startup-wait", "2m")
          .overrideConfigKey("incumbent.coordinator", "mem:shop")
          .overrideConfigKey("incumbent.candidate", "blue");

  @Inject Work work;

  @Test
  void leadsAndLocks() {
    assertThat(work.lead()).isEqualTo("blue");
    assertThat(work.lock("a")).startsWith("orders/lock/");
  }

  @Test
  void aStandbyWaitsOnlyUntilItSeesTheLeaderRenew() {
    Instant deadline = Instant.now().plusSeconds(60);

    assertThatThrownBy(work::leadTaken).hasMessageContaining("not the leader of election 'taken'");
    assertThat(Instant.now()).isBefore(deadline);
  }

  /** Another replica, which leads before this one campaigns. */
  @Singleton
  public static class Rival {
    private final Incumbent rival = Incumbent.connect("mem:shop");

    void start(@Observes @Priority(-1_000) Startup event) {
      CompletableFuture<Leadership> elected = new CompletableFuture<>();
      rival.lead(
          "taken",
          leadership -> {
            elected.complete(leadership);
            leadership.stopSignal().await();
          });
      elected.join();
    }

    void stop(@Observes Shutdown event) {
      rival.close();
    }
  }

  @ApplicationScoped
  public static class Work {
    @LeaderOnly("taken")
    String leadTaken() {
      return "ran";
    }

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
