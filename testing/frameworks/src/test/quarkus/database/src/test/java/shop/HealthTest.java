package shop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.quarkus.LeaderOnly;
import io.quarkus.test.QuarkusExtensionTest;
import io.smallrye.health.SmallRyeHealthReporter;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Compiled only with the profile {@code monitoring}. */
public class HealthTest {
  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      Applications.of(
          """
          quarkus.datasource.archive.db-kind=h2
          quarkus.datasource.archive.jdbc.url=jdbc:h2:mem:health
          """);

  @Inject SmallRyeHealthReporter health;
  @Inject Incumbent incumbent;
  @Inject Work work;

  @Test
  void keepsTheHealthOfEachDataSource() {
    assertThat(readiness()).contains("\"archive\":\"UP\"", "\"<default>\":\"UP\"");
  }

  @Test
  @Timeout(120)
  void aStandbyIsReady() throws Exception {
    assertThat(work.lead()).isTrue();
    incumbent
        .coordinator()
        .elections()
        .operate(new ElectionName("relay"), new OperatorAct.Pause())
        .join();
    work.giveUp();

    while (!readiness().contains("\"election relay\":\"standby\"")) {
      Thread.sleep(10);
    }
    assertThat(health.getReadiness().isDown()).isFalse();
    assertThat(health.getLiveness().getPayload().toString()).doesNotContain("incumbent");
  }

  private String readiness() {
    return health.getReadiness().getPayload().toString();
  }

  @ApplicationScoped
  public static class Work {
    @LeaderOnly("relay")
    boolean lead() {
      return true;
    }

    @LeaderOnly("relay")
    void giveUp() {
      CurrentLeadership.find().orElseThrow().giveUp("the test needs a standby");
    }
  }
}
