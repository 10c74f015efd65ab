package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.spring.PropagationTest.Work;
import dev.incumbent.spring.PropagationTest.Writer;
import dev.incumbent.test.FenceAudit;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.annotation.EndpointId;
import org.springframework.integration.annotation.InboundChannelAdapter;
import org.springframework.integration.annotation.Poller;
import org.springframework.integration.annotation.ServiceActivator;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.jdbc.core.JdbcTemplate;

/** {@link FenceAudit} finds the mistakes of Spring applications, and accepts their remedies. */
@Tag("spring")
class FenceAuditSpringTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private static Replica start(String property, Class<?>... beans) {
    return Replica.start(
        List.of(beans),
        "a",
        Replica.memory("audit" + UUID.randomUUID()),
        "incumbent.coordinator=mem:" + UUID.randomUUID(),
        property);
  }

  private static Replica start(Class<?>... beans) {
    return start("incumbent.fenced=true", beans);
  }

  private static FenceAudit audit(Replica replica) {
    return FenceAudit.of(replica.bean(DataSource.class));
  }

  private static void assertFindsInsert(FenceAudit audit) {
    assertThatThrownBy(audit::assertAllWritesFenced)
        .isInstanceOf(AssertionError.class)
        .hasMessageMatching("(?is)insert into entry .* was not fenced.*");
  }

  @Test
  void acceptsAnAsyncWriteAndFindsOneOnABareThread() {
    try (Replica a = start(Work.class);
        FenceAudit audit = audit(a)) {
      a.bean(Work.class).lead(() -> a.bean(Writer.class).write().join());

      audit.assertAllWritesFenced();

      Supplier<Integer> insert =
          () -> a.bean(JdbcTemplate.class).update("INSERT INTO entry VALUES ('bare')");
      a.bean(Work.class)
          .lead(() -> CompletableFuture.supplyAsync(insert, it -> new Thread(it).start()).join());

      assertFindsInsert(audit);
    }
  }

  @Test
  void findsAJpaFlushAfterTheWorkHasReturned() {
    try (Replica a = start(Work.class, PostgresTest.Jpa.class);
        EntityManager entities = a.bean(EntityManagerFactory.class).createEntityManager()) {
      try (FenceAudit audit = audit(a)) {
        entities.getTransaction().begin();
        a.bean(Work.class).lead(() -> persist(entities, "late"));
        entities.getTransaction().commit();
        assertFindsInsert(audit);
      }
      try (FenceAudit audit = audit(a)) {
        entities.getTransaction().begin();
        a.bean(Work.class)
            .lead(() -> {
              persist(entities, "in time").flush();
              return entities;
            });
        entities.getTransaction().commit();
        audit.assertAllWritesFenced();
      }
    }
  }

  private static EntityManager persist(EntityManager entities, String what) {
    entities.persist(new PostgresTest.Line(what));
    return entities;
  }

  @Test
  void findsTheHandlerBehindALeaderOnlyPoller() {
    try (Replica a = start(Handler.class, LeaderOnlySource.class);
        FenceAudit audit = audit(a)) {
      assertFindsInsert(audit.awaitWrites(1, PATIENCE));
    }
  }

  @Test
  void acceptsTheHandlerBehindABoundPoller() {
    try (Replica a = start(Handler.class, BoundSource.class);
        FenceAudit audit = audit(a)) {
      audit.awaitWrites(3, PATIENCE).assertAllWritesFenced();
    }
  }

  @Test
  void failsIfFencingIsOff() {
    try (Replica a = start("incumbent.fenced=false", Work.class)) {
      assertThatThrownBy(() -> audit(a))
          .isInstanceOf(AssertionError.class)
          .hasMessageContaining("Fencing is off");
    }
  }

  @EnableIntegration
  static class Handler {
    private final JdbcTemplate jdbc;

    Handler(JdbcTemplate jdbc) {
      this.jdbc = jdbc;
      jdbc.execute("CREATE TABLE entry (what VARCHAR(20))");
    }

    @ServiceActivator(inputChannel = "orders")
    public void save(String order) {
      jdbc.update("INSERT INTO entry VALUES (?)", order);
    }
  }

  static class LeaderOnlySource {
    @LeaderOnly("job")
    @InboundChannelAdapter(channel = "orders", poller = @Poller(fixedDelay = "50"))
    public String next() {
      return "order";
    }
  }

  static class BoundSource {
    @EndpointId("source")
    @InboundChannelAdapter(
        channel = "orders",
        autoStartup = "false",
        poller = @Poller(fixedDelay = "50"))
    public String next() {
      return "order";
    }

    @Bean
    LeaderLifecycle sourceOnLeader(BeanFactory beans) {
      return LeaderLifecycle.of("job", () -> beans.getBean("source", Lifecycle.class));
    }
  }
}
