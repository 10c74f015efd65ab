package dev.incumbent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.Candidacy;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

final class StoppedClientTest {
  private static Incumbent connect() {
    JdbcDataSource database = new JdbcDataSource();
    database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    return Incumbent.connect(database);
  }

  @Test
  void aCandidacyFailsWhenTheClientRunsOutOfMemory() {
    try (Incumbent incumbent = connect()) {
      Candidacy candidacy = incumbent.lead("orders", it -> it.stopSignal().await());
      Await.until("it leads", () -> candidacy.findLeadership().isPresent());

      LeadOptions options = LeadOptions.defaults().fencedBy(new FailsInTheClient());
      assertThatThrownBy(() -> incumbent.lead("other", options, _ -> {}))
          .isInstanceOf(OutOfMemoryError.class);

      assertThat(candidacy.finished())
          .failsWithin(Duration.ofSeconds(30))
          .withThrowableThat()
          .havingCause()
          .isInstanceOf(UnavailableException.class)
          .withMessageContaining("OutOfMemoryError");
    }
  }

  @Test
  void workThatRunsOutOfMemoryDoesNotStopTheClient() throws Exception {
    CountDownLatch ran = new CountDownLatch(2);
    try (Incumbent incumbent = connect()) {
      incumbent.lead(
          "orders",
          _ -> {
            ran.countDown();
            throw new OutOfMemoryError("injected");
          });

      Await.until(ran);

      assertThat(incumbent.coordinator().health().why()).doesNotContain("has stopped");
    }
  }

  private static final class FailsInTheClient implements Fence {
    @Override
    public String name() {
      if (StackWalker.getInstance()
          .walk(all -> all.anyMatch(it -> it.getClassName().endsWith("ClientCandidacies")))) {
        throw new OutOfMemoryError("injected");
      }
      return "failing";
    }

    @Override
    public void claim(Claim claim) {}
  }
}
