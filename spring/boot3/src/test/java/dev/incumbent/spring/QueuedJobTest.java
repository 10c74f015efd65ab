package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.LIST;
import static org.springframework.transaction.support.TransactionSynchronizationManager.bindResource;
import static org.springframework.transaction.support.TransactionSynchronizationManager.registerSynchronization;
import static org.springframework.transaction.support.TransactionSynchronizationManager.unbindResource;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.TableProtection;
import dev.incumbent.jobs.JobQueue;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.spring.internal.jobs.ClusterJobsEndpoint;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionTemplate;

/** {@link QueuedJob} and the {@link JobQueue} bean, on PostgreSQL. */
@Isolated
@Tag("spring")
@Tag("ci")
class QueuedJobTest {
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

  private List<String> keys() {
    return outside.queryForList(
        "SELECT job_key FROM incumbent_queue WHERE job = 'later'", String.class);
  }

  private static void in(Replica replica, Propagation propagation, boolean commits, Runnable work) {
    var template = new TransactionTemplate(replica.bean(PlatformTransactionManager.class));
    template.setPropagationBehavior(propagation.value());
    template.executeWithoutResult(transaction -> {
      work.run();
      if (!commits) {
        transaction.setRollbackOnly();
      }
    });
  }

  private static void afterCommit(Runnable work) {
    registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            work.run();
          }
        });
  }

  @ParameterizedTest
  @ValueSource(classes = {ClusterJobTest.Jdbc.class, PostgresTest.Jpa.class})
  void q2_aHandlersWritesCommitOnceWithItsRow(Class<?> transactions) {
    try (Replica replica = Replica.start(List.of(Handlers.class, transactions), "a", url)) {
      JobQueue queue = replica.bean(JobQueue.class);
      in(replica, Propagation.REQUIRED, false, () -> queue.enqueue("pay", "rolled back"));
      in(
          replica,
          Propagation.REQUIRED,
          true,
          () -> {
            queue.enqueueOrReplace("pay", "42", "paid");
            List.of("a", "b", "c").forEach(it -> queue.enqueue("batch", it));
          });

      Replica.await(() -> entries().size() == 5, "all rows have run");

      assertThat(entries())
          .containsExactlyInAnyOrder("paid 2", "receipt of attempt 2", "a/3", "b/3", "c/3");
      assertThat(queue.find("pay", "42")).isEmpty();
      assertThat(replica.bean(ClusterJobsEndpoint.class).list().get("queued"))
          .asInstanceOf(LIST)
          .extracting("name")
          .containsExactly("batch", "pay", "receipt");
    }
  }

  @Test
  void aHandlersLockSurroundsItsTransaction() {
    try (Replica replica =
        Replica.start(List.of(Locked.class, ClusterJobTest.Jdbc.class), "a", url)) {
      JobQueue queue = replica.bean(JobQueue.class);
      in(
          replica,
          Propagation.REQUIRED,
          true,
          () -> List.of(1, 2, 3).forEach(_ -> queue.enqueue("locked", "7")));

      Replica.await(() -> entries().size() == 3, "all rows have run");

      assertThat(entries()).containsExactlyInAnyOrder("0", "1", "2");
    }
  }

  private Replica startWithoutAutocommit(Class<?> transactions) {
    return Replica.start(
        List.of(Caller.class, transactions),
        "a",
        url,
        Replica.NO_COORDINATOR,
        "spring.datasource.hikari.auto-commit=false",
        "spring.datasource.hikari.maximum-pool-size=2",
        "spring.datasource.hikari.connection-timeout=5000");
  }

  /** Without autocommit, the pool rolls back whatever a listener leaves on the connection. */
  @ParameterizedTest
  @ValueSource(classes = {ClusterJobTest.Jdbc.class, PostgresTest.Jpa.class})
  void q1_noCallVanishesOrCommitsApartFromItsTransaction(Class<?> transactions) {
    try (Replica replica = startWithoutAutocommit(transactions)) {
      assertThat(keys()).as("the table exists before the first call").isEmpty();
      JobQueue queue = replica.bean(JobQueue.class);
      Consumer<String> add = key -> queue.enqueueOrReplace("later", key);
      JdbcTemplate jdbc = replica.bean(JdbcTemplate.class);
      List<String> expected = new ArrayList<>();
      Consumer<String> keep =
          key -> {
            expected.add(key);
            add.accept(key);
            assertThat(keys()).contains(key);
          };
      keep.accept("alone");
      for (Propagation none : List.of(Propagation.SUPPORTS, Propagation.NOT_SUPPORTED)) {
        in(
            replica,
            none,
            true,
            () -> {
              jdbc.execute("SELECT 1");
              keep.accept(none.name());
              in(replica, Propagation.REQUIRED, true, () -> {});
              keep.accept(none + " after a transaction");
            });
      }
      in(
          replica,
          Propagation.REQUIRED,
          false,
          () -> {
            add.accept("rolled back");
            in(replica, Propagation.NOT_SUPPORTED, true, () -> keep.accept("suspended"));
            replica.context().publishEvent(new Ended(() -> keep.accept("after rollback")));
          });
      in(
          replica,
          Propagation.REQUIRED,
          true,
          () -> {
            afterCommit(listener(replica, "callback", add, keep));
            replica.context().publishEvent(new Ended(listener(replica, "event", add, keep)));
          });

      assertThat(keys()).hasSize(13).containsExactlyInAnyOrderElementsOf(expected);
    }
  }

  @Test
  void aCallInAnOpenViewNeedsNoSecondConnection() throws SQLException {
    try (Replica replica = startWithoutAutocommit(PostgresTest.Jpa.class);
        var _ = replica.bean(HikariDataSource.class).getConnection();
        EntityManager view = replica.bean(EntityManagerFactory.class).createEntityManager()) {
      bindResource(replica.bean(EntityManagerFactory.class), new EntityManagerHolder(view));
      try {
        view.createNativeQuery("SELECT 1").getSingleResult();
        replica.bean(JobQueue.class).enqueueOrReplace("later", "viewed");
        assertThat(view.createNativeQuery("SELECT 2").getSingleResult()).isEqualTo(2);
      } finally {
        unbindResource(replica.bean(EntityManagerFactory.class));
      }
    }
    assertThat(keys()).containsExactly("viewed");
  }

  private static Runnable listener(
      Replica replica, String kind, Consumer<String> add, Consumer<String> keep) {
    return () -> {
      in(
          replica,
          Propagation.REQUIRES_NEW,
          false,
          () -> in(replica, Propagation.REQUIRED, true, () -> add.accept(kind + " rolled back")));
      // With the pool's other connection taken.
      try (var _ = replica.bean(HikariDataSource.class).getConnection()) {
        keep.accept(kind);
        in(replica, Propagation.REQUIRED, true, () -> keep.accept(kind + " joined"));
        keep.accept(kind + " again");
      } catch (SQLException e) {
        throw new AssertionError(e);
      }
    };
  }

  @Test
  void q1_aTransactionThatCannotTakeTheRowRejectsTheCall() {
    try (Replica replica = Replica.start(List.of(Caller.class), "a", url)) {
      JobQueue queue = replica.bean(Jobs.class).queue();
      JdbcTemplate jdbc = replica.bean(JdbcTemplate.class);
      DataSource second = new DriverManagerDataSource(Replica.memory("" + UUID.randomUUID()));
      var other = new TransactionTemplate(new DataSourceTransactionManager(second));
      var readOnly = new TransactionTemplate(replica.bean(PlatformTransactionManager.class));
      readOnly.setReadOnly(true);

      assertThatThrownBy(() ->
              other.executeWithoutResult(_ -> {
                jdbc.execute("SELECT 1");
                queue.enqueue("later");
              }))
          .isInstanceOf(IllegalTransactionStateException.class);
      assertThatThrownBy(() -> readOnly.executeWithoutResult(_ -> queue.enqueue("later")))
          .isInstanceOf(DataAccessException.class)
          .hasMessageContaining("read-only");
      readOnly.executeWithoutResult(_ -> afterCommit(() -> queue.enqueueOrReplace("later", "a")));
      in(
          replica,
          Propagation.REQUIRED,
          false,
          () -> {
            jdbc.update("INSERT INTO entry VALUES ('rolled back')");
            other.executeWithoutResult(
                _ -> afterCommit(() -> queue.enqueueOrReplace("later", "b")));
          });

      assertThat(keys()).containsExactlyInAnyOrder("a", "b");
      assertThat(entries()).as("another manager's listener does not commit it").isEmpty();
    }
  }

  @Test
  void q1_aListenersProgrammaticTransactionTakesTheRow() {
    try (Replica replica = Replica.start(List.of(Caller.class), "a", url)) {
      JobQueue queue = replica.bean(JobQueue.class);
      PlatformTransactionManager manager = replica.bean(PlatformTransactionManager.class);
      var definition = new DefaultTransactionDefinition(Propagation.REQUIRES_NEW.value());
      Runnable listener =
          () -> {
            var first = manager.getTransaction(definition);
            queue.enqueueOrReplace("later", "rolled back");
            manager.rollback(first);
            var second = manager.getTransaction(definition);
            queue.enqueueOrReplace("later", "kept");
            manager.commit(second);
          };

      in(
          replica,
          Propagation.REQUIRED,
          true,
          () -> {
            afterCommit(listener);
            replica.context().publishEvent(new Ended(listener));
          });

      assertThat(keys()).containsExactly("kept");
    }
  }

  @Test
  void withTheTestPropertiesAHandlerWritesItsProtectedTable() throws SQLException {
    FencedDataSource.of(new DriverManagerDataSource(url)).create();
    outside.execute(TableProtection.of("entry").queue("shop").sql());
    try (Replica replica =
        Replica.start(
            List.of(Handlers.class),
            "a",
            url,
            "spring.application.name=shop",
            "incumbent.coordinator=mem:${random.uuid}",
            "incumbent.fenced=false",
            "incumbent.jobs.cron-enabled=false")) {
      replica.bean(JobQueue.class).enqueue("batch", "a");

      JobTester.runQueued(replica.bean(Jobs.class), "batch", Instant.now());

      assertThat(entries()).containsExactly("a/1");
    }
  }

  @Test
  void withTheTestPropertiesOnlyTheTesterRunsRows() {
    String[] test = {
      "incumbent.coordinator=mem:${random.uuid}",
      "incumbent.fenced=false",
      "incumbent.jobs.cron-enabled=false"
    };
    try (Replica caller = Replica.start(List.of(Leader.class), "a", url, test);
        Replica replica = Replica.start(List.of(Handlers.class), "b", url, test)) {
      caller.bean(Leader.class).lead();
      JobQueue queue = replica.bean(JobQueue.class);
      in(replica, Propagation.REQUIRED, false, () -> queue.enqueue("batch", "rolled back"));
      in(replica, Propagation.REQUIRED, true, () -> queue.enqueue("batch", "a"));
      queue.enqueueOrReplace("receipt", "waits");

      JobTester.runQueued(replica.bean(Jobs.class), "batch", Instant.now());

      assertThat(entries()).containsExactly("a/1");
      assertThat(queue.find("receipt", "waits")).isPresent();
      assertThat(caller.bean(JobQueue.class).find("batch", "led")).isPresent();
    }
    assertThat(
            outside.queryForList(
                "SELECT 1 FROM pg_tables WHERE tablename = 'incumbent_queue'"
                    + " AND schemaname = current_schema()"))
        .isEmpty();
  }

  @Test
  void anApplicationWithoutAQueueGetsNoTable() {
    try (Replica _ = Replica.start(List.of(), "a", url)) {
      assertThatThrownBy(this::keys).hasStackTraceContaining("does not exist");
    }
  }

  @Test
  void aBatchWithoutATransactionFailsTheStart() {
    assertThatThrownBy(() -> Replica.start(List.of(LooseBatch.class), "a", url).close())
        .hasStackTraceContaining("@QueuedJob on LooseBatch.run(): A batch must commit as a whole.");
  }

  static class Locked {
    @Autowired JdbcTemplate jdbc;

    @QueuedJob(name = "locked")
    @ClusterLock(name = "account", key = "#run.payload()")
    @Transactional
    void run(JobRun run) {
      jdbc.update("INSERT INTO entry SELECT COUNT(*) FROM entry");
    }
  }

  static class LooseBatch {
    @QueuedJob(name = "loose", batchSize = 2)
    void run(List<JobRun> runs) {}
  }

  record Ended(Runnable work) {}

  static class Caller {
    @Autowired JobQueue queue;

    @TransactionalEventListener(phase = TransactionPhase.AFTER_COMPLETION)
    void on(Ended event) {
      event.work().run();
    }
  }

  static class Leader {
    private final JobQueue queue;

    Leader(JobQueue queue) {
      this.queue = queue;
    }

    @LeaderOnly("leader")
    void lead() {
      queue.enqueueOrReplace("batch", "led");
    }
  }

  static class Handlers {
    private final JdbcTemplate jdbc;
    private final JobQueue queue;
    private final Consumer<String> write;

    Handlers(JdbcTemplate jdbc, JobQueue queue, ObjectProvider<EntityManagerFactory> jpa) {
      this.jdbc = jdbc;
      this.queue = queue;
      EntityManager entities =
          jpa.stream()
              .map(SharedEntityManagerCreator::createSharedEntityManager)
              .findAny()
              .orElse(null);
      write =
          entities == null
              ? it -> jdbc.update("INSERT INTO entry VALUES (?)", it)
              : it -> entities.persist(new PostgresTest.Line(it));
    }

    @QueuedJob(name = "pay", backoff = "${backoff:100ms}")
    @Transactional
    void pay(JobRun run) throws IOException {
      write.accept(run.payload() + " " + run.attempt());
      queue.enqueue("receipt", "receipt of attempt " + run.attempt());
      if (run.attempt() == 1) {
        throw new IOException("on purpose");
      }
    }

    @QueuedJob(name = "receipt")
    void receipt(JobRun run) {
      jdbc.update("INSERT INTO entry VALUES (?)", run.payload());
    }

    @QueuedJob(name = "batch", batchSize = 10)
    @Transactional
    void batch(List<JobRun> runs) {
      runs.forEach(it -> write.accept(it.payload() + "/" + runs.size()));
    }
  }
}
