package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.incumbent.quarkus.LeaderOnly;
import io.quarkus.scheduler.Scheduled;
import io.quarkus.scheduler.ScheduledExecution;
import io.quarkus.scheduler.Scheduler;
import io.quarkus.scheduler.SuccessfulExecution;
import io.quarkus.test.QuarkusExtensionTest;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.context.control.ActivateRequestContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Which calls a running call of the same method displaces. */
public class RunningMethodTest {
  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      Applications.of("incumbent.coordinator=mem:running");

  private static final CountDownLatch TENANTS = new CountDownLatch(2);
  private static final CountDownLatch SKIPPED = new CountDownLatch(2);
  private static final CountDownLatch RELEASED = new CountDownLatch(1);
  private static final CountDownLatch CALLED = new CountDownLatch(1);
  private static final AtomicInteger CALLS = new AtomicInteger();

  @Inject Requests requests;
  @Inject Scheduler scheduler;

  @Test
  void skipsTicksOfAnyInstanceButNoDirectCall() throws Exception {
    try {
      assertThat(SKIPPED.await(1, TimeUnit.MINUTES)).isTrue();
      assertThat(CALLS).hasValue(2);

      scheduler.newJob("caller").setInterval("1h").setTask(it -> requests.call()).schedule();
      assertThat(CALLED.await(1, TimeUnit.MINUTES)).isTrue();

      assertThat(CALLS).hasValue(3);
    } finally {
      RELEASED.countDown();
    }
  }

  @Test
  void runsEachTriggerOfAMethodThatIsToldWhich() throws Exception {
    assertThat(TENANTS.await(1, TimeUnit.MINUTES)).isTrue();
  }

  @RequestScoped
  public static class Relay {
    @Scheduled(identity = "relay", every = "${shop.every:${shop.other:1s}}")
    @LeaderOnly("relay")
    void relay() throws InterruptedException {
      if (CALLS.incrementAndGet() == 1) {
        relay(); // on the scheduler's thread, but no tick
        RELEASED.await();
      }
    }

    @Scheduled(identity = "north", every = "1h")
    @Scheduled(identity = "south", every = "1h")
    @LeaderOnly("tenants")
    void report(ScheduledExecution tenant) throws InterruptedException {
      TENANTS.countDown();
      TENANTS.await();
    }
  }

  @ApplicationScoped
  public static class Requests {
    @Inject Relay relay;

    @ActivateRequestContext
    void call() {
      assertThatCode(relay::relay).doesNotThrowAnyException();
      CALLED.countDown();
    }

    void returned(@Observes SuccessfulExecution event) {
      // The first call may still be waiting for the election.
      if (event.getExecution().getTrigger().getId().equals("relay") && CALLS.get() > 1) {
        SKIPPED.countDown();
      }
    }
  }
}
