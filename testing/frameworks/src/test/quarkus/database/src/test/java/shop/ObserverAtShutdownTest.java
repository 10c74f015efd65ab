package shop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.jobs.JobQueue;
import dev.incumbent.quarkus.QueuedJob;
import io.quarkus.narayana.jta.QuarkusTransaction;
import io.quarkus.test.QuarkusExtensionTest;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.TransactionPhase;
import jakarta.inject.Inject;
import jakarta.transaction.Transactional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.eclipse.microprofile.context.ThreadContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A shutdown waits for the task of a commit's observer, even if it starts after the run's end. */
@Timeout(120)
public class ObserverAtShutdownTest {
  private static final String OUTCOME = "shop.receipt";
  static final CountDownLatch STARTED = new CountDownLatch(1);

  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      Applications.of("quarkus.hibernate-orm.schema-management.strategy=update", Note.class)
          .setAfterUndeployListener(
              () -> assertThat(System.clearProperty(OUTCOME)).isEqualTo("stored"));

  @Inject JobQueue queue;

  @Test
  void startsATaskThatOutlastsItsRun() throws InterruptedException {
    queue.enqueue("pay");
    STARTED.await();
  }

  record Paid() {}

  @ApplicationScoped
  public static class Payments {
    @Inject Event<Paid> paid;

    @QueuedJob(name = "pay")
    @Transactional
    void pay() {
      new Note().persist();
      paid.fire(new Paid());
    }

    void sendReceipt(@Observes(during = TransactionPhase.AFTER_SUCCESS) Paid event) {
      Callable<String> task =
          ThreadContext.builder()
              .cleared(ThreadContext.TRANSACTION)
              .build()
              .contextualCallable(() -> {
                STARTED.countDown();
                Thread.sleep(4_000); // Longer than the rest of the shutdown.
                QuarkusTransaction.requiringNew().run(() -> new Note().persist());
                return System.setProperty(OUTCOME, "stored");
              });
      var executor = Executors.newSingleThreadScheduledExecutor();
      var _ = executor.schedule(task, 300, TimeUnit.MILLISECONDS);
      executor.shutdown();
    }
  }
}
