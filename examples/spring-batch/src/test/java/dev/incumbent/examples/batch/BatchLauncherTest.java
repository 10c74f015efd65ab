package dev.incumbent.examples.batch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.jobs.Jobs;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.batch.infrastructure.item.ItemWriter;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

@Tag("spring")
class BatchLauncherTest {
  private static final String ELECTION = "job/billing";

  private final TestCoordinator coordinator = TestCoordinator.start();
  private final List<ConfigurableApplicationContext> replicas = new ArrayList<>();
  private final List<Runnable> wakeUps = new ArrayList<>();
  private final Semaphore gate = new Semaphore(0);
  private PostgresServer server;
  private JdbcTemplate outside;

  @BeforeEach
  void startServer() throws Exception {
    server = PostgresServer.begin();
    outside = new JdbcTemplate(new DriverManagerDataSource(server.url(server.port())));
  }

  @AfterEach
  void stop() throws Exception {
    gate.release(100);
    wakeUps.forEach(Runnable::run);
    replicas.forEach(ConfigurableApplicationContext::close);
    coordinator.close();
    server.stop();
  }

  @Test
  void successorsResumeAfterTheLastChunkAndPausedRunnersCommitNothing() {
    Jobs jobs = start("a", 15);
    outside.update("INSERT INTO customer SELECT generate_series(1, 50)");
    jobs.runNow("billing");
    pauseTheRunner(1);
    start("b", 35);
    pauseTheRunner(2);
    assertThat(invoices()).hasSize(30);

    start("c", 0);
    awaitResult();
    gate.release(100);
    wakeUps.forEach(Runnable::run);
    wakeUps.clear();
    replicas.forEach(ConfigurableApplicationContext::close);

    assertThat(invoices()).isEqualTo(LongStream.rangeClosed(1, 50).boxed().toList());
    assertThat(executions()).containsExactly("FAILED", "FAILED", "COMPLETED");
    assertThat(states()).containsExactly("succeeded");
  }

  @Test
  void anExecutionThatCompletedIsNotStartedAgain() {
    Jobs jobs = start("a", 0);
    outside.update("INSERT INTO customer VALUES (1)");
    // The first attempt stalls while it records its completion.
    outside.execute(
        """
        CREATE FUNCTION stall() RETURNS trigger LANGUAGE plpgsql AS
          'BEGIN PERFORM pg_sleep(600); RETURN NEW; END';
        CREATE TRIGGER stall BEFORE UPDATE ON incumbent_job FOR EACH ROW
          WHEN (NEW.state = 'succeeded' AND NEW.attempts = 1) EXECUTE FUNCTION stall()
        """);
    jobs.runNow("billing");
    Await.until(() ->
        !outside
            .queryForList("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'")
            .isEmpty());
    wakeUps.add(coordinator.pause(ELECTION));

    start("b", 0);
    awaitResult();

    assertThat(states()).containsExactly("succeeded");
    assertThat(executions()).containsExactly("COMPLETED");
    assertThat(invoices()).containsExactly(1L);
  }

  private void awaitResult() {
    Await.until(() -> states().contains("succeeded") || states().contains("failed"));
  }

  private void pauseTheRunner(int stalled) {
    Await.until(() -> gate.getQueueLength() == stalled);
    wakeUps.add(coordinator.pause(ELECTION));
  }

  /** The replica stalls in the transaction of the chunk that has this customer. */
  private Jobs start(String name, long stallAt) {
    BeanPostProcessor stalling =
        new BeanPostProcessor() {
          @Override
          @SuppressWarnings("unchecked")
          public Object postProcessAfterInitialization(Object bean, String beanName) {
            if (!(bean instanceof ItemWriter<?>)) {
              return bean;
            }
            return (ItemWriter<Long>)
                chunk -> {
                  ((ItemWriter<Long>) bean).write(chunk);
                  if (chunk.getItems().contains(stallAt)) {
                    gate.acquireUninterruptibly();
                  }
                };
          }
        };
    ConfigurableApplicationContext replica =
        new SpringApplicationBuilder(Billing.class)
            .initializers(it -> it.getBeanFactory().addBeanPostProcessor(stalling))
            .run(
                "--spring.datasource.url=" + server.url(server.port()),
                "--incumbent.coordinator=" + coordinator.uri(),
                "--incumbent.candidate=" + name,
                "--incumbent.ttl=1m",
                "--incumbent.jobs.cron-enabled=false");
    replicas.add(replica);
    return replica.getBean(Jobs.class);
  }

  private List<Long> invoices() {
    return outside.queryForList("SELECT customer FROM invoice ORDER BY 1", Long.class);
  }

  private List<String> executions() {
    return outside.queryForList(
        "SELECT status FROM batch_job_execution ORDER BY job_execution_id", String.class);
  }

  private List<String> states() {
    return outside.queryForList("SELECT state FROM incumbent_job WHERE run > 0", String.class);
  }
}
