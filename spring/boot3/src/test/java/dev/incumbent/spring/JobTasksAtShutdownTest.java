package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.jobs.JobQueue;
import dev.incumbent.jobs.Jobs;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;

/** Which tasks of a job that has succeeded a closing context waits for. */
@Tag("spring")
@Tag("ci")
class JobTasksAtShutdownTest {
  @RegisterExtension static final PostgresSchemas SCHEMAS = new PostgresSchemas();

  private final String url = SCHEMAS.create();
  private final JdbcTemplate outside = new JdbcTemplate(new DriverManagerDataSource(url));

  @BeforeEach
  void createTable() {
    outside.execute("CREATE TABLE entry (what TEXT)");
  }

  private List<String> entries() {
    return outside.queryForList("SELECT what FROM entry", String.class);
  }

  /** On virtual threads, Spring itself waits for no task. */
  private Replica start() {
    return Replica.start(
        List.of(Invoices.class, Tasks.class, ClusterJobTest.Jdbc.class),
        "a",
        url,
        "spring.threads.virtual.enabled=true",
        "incumbent.jobs.shutdown-timeout=1h");
  }

  @ParameterizedTest
  @CsvSource({"scheduled, false", "scheduled, true", "queued, false", "queued, true"})
  void s3_awaitsTheListenerOfACommit(String job, boolean commitsDuringClose) {
    try (Replica replica = start()) {
      Invoices invoices = replica.bean(Invoices.class);
      if (!commitsDuringClose) {
        invoices.proceed();
      }
      if (job.equals("queued")) {
        replica.bean(JobQueue.class).enqueue(job);
      } else {
        replica.bean(Jobs.class).runNow(job);
      }
      Replica.await(
          () -> commitsDuringClose ? invoices.hasStarted() : !entries().isEmpty(), "the job runs");
    }

    assertThat(entries()).containsExactlyInAnyOrder("invoice", "receipt");
  }

  @Test
  void s3_doesNotAwaitOtherTasks() {
    try (Replica replica = start()) {
      replica.bean(JobQueue.class).enqueue("worker");
      Replica.await(() -> !entries().isEmpty(), "the job has succeeded");

      assertEndsDespiteItsTask(replica, replica.bean(Jobs.class)::close);
    }
  }

  @Test
  void s3_aStoppedContextAwaitsNoListener() {
    try (Replica replica = start()) {
      replica.bean(JobQueue.class).enqueue("hanging");
      Replica.await(() -> !entries().isEmpty(), "the job has succeeded");

      assertEndsDespiteItsTask(
          replica,
          () -> {
            replica.context().stop();
            replica.bean(Jobs.class).close();
          });
    }
  }

  /** A task that is awaited would hold it up for a minute. */
  private static void assertEndsDespiteItsTask(Replica replica, Runnable shutdown) {
    CountDownLatch end = replica.bean(Tasks.class).end();
    try {
      assertThat(CompletableFuture.runAsync(shutdown, Thread::startVirtualThread))
          .succeedsWithin(Duration.ofSeconds(30));
    } finally {
      end.countDown();
    }
  }

  record Invoiced() {}

  record Hanging() {}

  static class Invoices {
    private final CountDownLatch gate = new CountDownLatch(1);
    private volatile boolean hasStarted;

    @Autowired JdbcTemplate jdbc;
    @Autowired ApplicationEventPublisher events;
    @Autowired Tasks tasks;

    @ClusterJob(name = "scheduled", cron = "-")
    @Transactional
    void scheduled() throws InterruptedException {
      queued();
    }

    @QueuedJob(name = "queued")
    @Transactional
    void queued() throws InterruptedException {
      hasStarted = true;
      gate.await();
      jdbc.update("INSERT INTO entry VALUES ('invoice')");
      events.publishEvent(new Invoiced());
    }

    @QueuedJob(name = "worker")
    @Transactional
    void worker() throws InterruptedException {
      jdbc.update("INSERT INTO entry VALUES ('started')");
      tasks.work();
    }

    @QueuedJob(name = "hanging")
    @Transactional
    void hanging() {
      jdbc.update("INSERT INTO entry VALUES ('started')");
      events.publishEvent(new Hanging());
    }

    @EventListener(ContextClosedEvent.class)
    void proceed() {
      gate.countDown();
    }

    boolean hasStarted() {
      return hasStarted;
    }
  }

  @EnableAsync
  static class Tasks {
    private final CountDownLatch end = new CountDownLatch(1);

    @Autowired JdbcTemplate jdbc;

    @Async
    @TransactionalEventListener(Invoiced.class)
    void sendReceipt() throws InterruptedException {
      Thread.sleep(1_500); // Longer than the rest of the shutdown.
      jdbc.update("INSERT INTO entry VALUES ('receipt')");
    }

    @Async
    @TransactionalEventListener(Hanging.class)
    void work() throws InterruptedException {
      end.await();
    }

    CountDownLatch end() {
      return end;
    }
  }
}
