package shop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Freshness;
import dev.incumbent.quarkus.LeaderOnly;
import io.quarkus.scheduler.Scheduled;
import io.quarkus.scheduler.ScheduledExecution;
import io.quarkus.scheduler.Scheduler;
import io.quarkus.scheduler.SuccessfulExecution;
import io.quarkus.test.QuarkusExtensionTest;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The application controls when its scheduled methods run. */
public class HaltedSchedulerTest {
  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      Applications.of(
          """
          incumbent.coordinator=mem:halted
          incumbent.priority=5
          quarkus.scheduler.start-mode=halted
          """);

  private static final CountDownLatch TICKS = new CountDownLatch(3);
  private static final BlockingQueue<String> RUNS = new LinkedBlockingQueue<>();

  @Inject Scheduler scheduler;

  @Test
  void campaignsOnceResumedAndMakesUpOnlyForWhatIsStillDue() throws Exception {
    try (Incumbent rival = Incumbent.connect("mem:halted")) {
      CountDownLatch elected = new CountDownLatch(1);
      Candidacy leader =
          rival.lead(
              "payouts",
              it -> {
                elected.countDown();
                it.stopSignal().await();
              });
      assertThat(elected.await(1, TimeUnit.MINUTES)).isTrue();

      scheduler.resume();
      assertThat(TICKS.await(1, TimeUnit.MINUTES)).isTrue();
      var elections = rival.coordinator().elections();
      var read = elections.find(new ElectionName("payouts"), Freshness.LINEARIZABLE).join();
      assertThat(read.value().orElseThrow().view().queue())
          .map(ElectionView.Waiting::priority)
          .containsExactly(5);
      scheduler.pause("paused");
      leader.close();

      assertThat(RUNS.poll(1, TimeUnit.MINUTES)).isEqualTo("due");
      assertThat(RUNS.poll(1, TimeUnit.SECONDS)).as("they would have started together").isNull();
    }
  }

  public static class OutsideBusinessHours implements Scheduled.SkipPredicate {
    @Override
    public boolean test(ScheduledExecution execution) {
      return false;
    }
  }

  @ApplicationScoped
  public static class Payouts {
    @Scheduled(every = "1h")
    @LeaderOnly("payouts")
    void due() {
      RUNS.add("due");
    }

    @Scheduled(every = "1h", identity = "paused")
    @LeaderOnly("payouts")
    void paused() {
      RUNS.add("paused");
    }

    @Scheduled(every = "1h", skipExecutionIf = OutsideBusinessHours.class)
    @LeaderOnly("payouts")
    void conditional() {
      RUNS.add("conditional");
    }

    void skipped(@Observes SuccessfulExecution event) {
      TICKS.countDown();
    }
  }
}
