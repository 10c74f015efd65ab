package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.jobs.JobQueue;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.quarkus.LeaderOnly;
import dev.incumbent.quarkus.QueuedJob;
import io.quarkus.narayana.jta.QuarkusTransaction;
import io.quarkus.test.QuarkusExtensionTest;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.TransactionPhase;
import jakarta.inject.Inject;
import jakarta.transaction.Transactional;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Queued jobs, and the transactions that the queue's calls join. */
@Timeout(120)
public class QueueTest {
  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      Applications.of("quarkus.hibernate-orm.schema-management.strategy=update", Note.class);

  static final BlockingQueue<String> RECEIPTS = new LinkedBlockingQueue<>();
  static final BlockingQueue<String> REJECTIONS = new LinkedBlockingQueue<>();

  @Inject JobQueue queue;
  @Inject Event<Ended> ended;

  @Test
  void aHandlersWritesCommitOnceWithItsRow() throws InterruptedException {
    QuarkusTransaction.requiringNew().run(() -> queue.enqueueOrReplace("pay", "42"));

    assertThat(RECEIPTS.take()).isEqualTo("42 in attempt 2");
    assertThat(QuarkusTransaction.requiringNew().call(() -> Note.count())).isOne();
    assertThat(queue.find("pay", "42")).isEmpty();

    QuarkusTransaction.requiringNew()
        .run(() -> List.of("a", "b", "c").forEach(it -> queue.enqueue("batch", it)));
    assertThat(RECEIPTS.take()).isEqualTo("3 rows");
  }

  @Test
  void noCallVanishesOrCommitsApartFromItsTransaction() {
    add("alone");
    rollBack(() -> {
      add("rolled back");
      QuarkusTransaction.suspendingExisting().run(() -> add("suspended"));
      ended.fire(new Ended(() -> add("after rollback")));
    });
    QuarkusTransaction.requiringNew()
        .run(() -> {
          add("committed");
          ended.fire(
              new Ended(() -> {
                add("observer");
                QuarkusTransaction.joiningExisting().run(() -> add("joined"));
                rollBack(() -> add("new"));
              }));
        });

    assertThat(List.of("alone", "suspended", "after rollback", "committed", "observer", "joined"))
        .allMatch(it -> queue.find("later", it).isPresent());
    assertThat(List.of("rolled back", "new")).noneMatch(it -> queue.find("later", it).isPresent());
  }

  @Test
  void aHandlerCannotCallALeadersMethod() throws InterruptedException {
    queue.enqueue("leading");

    assertThat(REJECTIONS.take()).contains("its caller is a job");
  }

  private void add(String key) {
    queue.enqueueOrReplace("later", key);
  }

  private static void rollBack(Runnable work) {
    Runnable failing =
        () -> {
          work.run();
          throw new IllegalStateException("planted");
        };
    assertThatThrownBy(() -> QuarkusTransaction.requiringNew().run(failing)).hasMessage("planted");
  }

  public record Ended(Runnable work) {}

  @ApplicationScoped
  public static class Listener {
    void on(@Observes(during = TransactionPhase.AFTER_COMPLETION) Ended event) {
      event.work().run();
    }
  }

  @ApplicationScoped
  public static class Feed {
    @LeaderOnly("feed")
    void refresh() {}
  }

  /** Nothing injects it. */
  @ApplicationScoped
  public static class Handlers {
    @Inject JobQueue queue;
    @Inject Feed feed;

    @QueuedJob(name = "leading")
    void leading() {
      REJECTIONS.add(String.valueOf(catchThrowable(feed::refresh)));
    }

    @QueuedJob(name = "pay", backoff = "${backoff:100ms}")
    @Transactional
    void pay(JobRun run) throws IOException {
      new Note().persist();
      queue.enqueue("receipt", run.key() + " in attempt " + run.attempt());
      if (run.attempt() == 1) {
        throw new IOException("planted");
      }
    }

    @QueuedJob(name = "batch", batchSize = 10)
    @Transactional
    void batch(List<JobRun> runs) {
      queue.enqueue("receipt", runs.size() + " rows");
    }

    @QueuedJob(name = "receipt")
    void receipt(JobRun run) {
      RECEIPTS.add(run.payload());
    }
  }
}
