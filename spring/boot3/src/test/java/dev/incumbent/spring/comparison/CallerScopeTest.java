package dev.incumbent.spring.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.shards.Shards;
import dev.incumbent.spring.ClusterLocks;
import dev.incumbent.spring.PerShard;
import dev.incumbent.spring.comparison.Entities.Purchase;
import dev.incumbent.spring.comparison.Shop.Mode;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Phaser;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.engine.spi.SessionImplementor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** T-1 for callers that are SUPPORTS, NOT_SUPPORTED or NEVER, with and without an open view. */
@Tag("spring")
@Timeout(600)
@Isolated
class CallerScopeTest {
  private static final List<Methods.Choice> SCOPES =
      List.of(Methods::supports, Methods::notSupported, Methods::never);
  private static final List<Scenarios> APPLICATIONS = new ArrayList<>();
  private static PostgresServer server;

  interface Amounts {
    @Select("SELECT amount FROM purchase")
    int read();

    @Update("UPDATE purchase SET amount = #{amount}")
    void write(int amount);
  }

  static class Sharded {
    @PerShard("tenants")
    public void run(Runnable body) {
      body.run();
    }
  }

  @BeforeAll
  static void start() throws Exception {
    server = PostgresServer.begin(List.of("fsync=off"));
    for (boolean hasView : List.of(true, false)) {
      String view = "spring.jpa.open-in-view=" + hasView;
      APPLICATIONS.add(
          new Scenarios(
              new Shop(
                  server.url(server.port()),
                  List.of(Sharded.class),
                  view,
                  "incumbent.shards.tenants.count=1")));
    }
  }

  @AfterAll
  static void stop() throws Exception {
    APPLICATIONS.forEach(it -> it.shop.close());
    server.stop();
  }

  @AfterEach
  void reportsNoMisuse() {
    APPLICATIONS.forEach(it -> assertThat(it.shop.misuses()).isEmpty());
    APPLICATIONS.forEach(it -> assertThat(it.shop.warnings).isEmpty());
  }

  @Test
  void t1_aLockChangesNoResultSilently() {
    List<String> differences = new ArrayList<>();
    for (Scenarios steps : APPLICATIONS) {
      List<Scenario> scenarios = new ArrayList<>(new EntityScenarios(steps.shop).all);
      scenarios.addAll(new ViewScenarios(steps.shop).all);
      for (Scenario scenario : scenarios) {
        var scoped =
            steps.run(
                "scope",
                () ->
                    steps.plain(
                        Methods::supports,
                        () -> {
                          var _ = scenario.request.get();
                        }));
        var plain = steps.shop.request(Mode.PLAIN, 1, scoped.request);
        var locked = steps.shop.request(Mode.LOCK, 1, scoped.request);
        String exception = scenario.exceptions.get(Mode.LOCK);
        // Without a view, only a scope makes the caller's save fail.
        boolean isAllowed =
            (exception != null && locked.toString().contains(exception))
                || (scenario.callerSaves && locked.response().contains("different from its row"));
        if (!locked.equals(plain) && !isAllowed) {
          differences.add("%s: %s, but expected %s%n".formatted(scenario.name, locked, plain));
        }
      }
    }
    assertThat(differences).isEmpty();
  }

  @Test
  void t1_theCallersSavesKeepTheNextHoldersWrite() {
    for (Scenarios steps : APPLICATIONS) {
      Runnable next = () -> steps.shop.rows.execute("UPDATE purchase SET amount = amount + 1");
      Runnable mail = () -> steps.purchases.save(find(steps).mail());
      Runnable add = () -> add(steps);
      assertThat(request(steps, add, steps::pay, add, add, next, mail))
          .hasToString("[amount=4, mailed=true, paid=true]");
      assertThat(request(steps, () -> find(steps), steps::pay, next, add).toString())
          .contains("Another writer has changed", "[amount=1, paid=true]");
    }
  }

  @Test
  void t1_theCallerCannotSaveWhatTheBodyLeftUnsaved() {
    for (Scenarios steps : APPLICATIONS) {
      Runnable pay = () -> steps.call(Methods::bare, () -> find(steps).pay());
      assertThat(request(steps, pay, () -> steps.purchases.save(find(steps))).toString())
          .contains("did not save it")
          .endsWith("[]");
    }
  }

  @Test
  void eachHolderSeesThePreviousHoldersEntities() {
    for (Scenarios steps : APPLICATIONS) {
      takeTurns(steps, () -> find(steps), () -> add(steps));
      takeTurns(steps, () -> {}, () -> add(steps));
    }
  }

  @Test
  void eachHolderBypassesMyBatisSessionCache() throws Exception {
    for (Scenarios steps : APPLICATIONS) {
      var factory = new SqlSessionFactoryBean();
      factory.setDataSource(steps.shop.context.getBean(DataSource.class));
      var sessions = new SqlSessionTemplate(factory.getObject());
      sessions.getConfiguration().addMapper(Amounts.class);
      Amounts amounts = sessions.getMapper(Amounts.class);
      Runnable add = () -> amounts.write(amounts.read() + 1);
      takeTurns(steps, amounts::read, add);

      steps.shop.replacesLeader = true;
      var outcome = request(steps, amounts::read, () -> steps.call(Methods::bare, add));
      steps.shop.replacesLeader = false;
      assertThat(outcome).hasToString("[]");
    }
  }

  /** Three requests all read before any of them locks, and do so twice. */
  private static void takeTurns(Scenarios steps, Runnable read, Runnable add) {
    for (Methods.Choice scope : SCOPES) {
      for (Methods.Choice method : List.of(Methods::bare, scope, Scenarios.REQUIRED)) {
        Phaser all = new Phaser(3);
        Runnable caller =
            () -> {
              try {
                for (int i = 0; i < 2; i++) {
                  read.run();
                  all.arriveAndAwaitAdvance();
                  steps.call(method, add);
                }
              } finally {
                all.arriveAndDeregister();
              }
            };
        var request = steps.run("turns", () -> steps.plain(scope, caller)).request;
        assertThat(steps.shop.request(Mode.LOCK, 3, request)).hasToString("[amount=6]");
      }
    }
  }

  @Test
  void theCallersEntityGetsWhatTheMethodCommitted() {
    for (Scenarios steps : APPLICATIONS) {
      var outcome =
          request(
              steps,
              () -> find(steps),
              () -> steps.call(Methods::bare, () -> add(steps)),
              () -> steps.purchases.save(find(steps).mail()));
      assertThat(outcome).hasToString("[amount=1, mailed=true]");
    }
  }

  @Test
  void theCallerWritesAfterTheBodysLeaderWasReplaced() {
    for (Scenarios steps : APPLICATIONS) {
      Await.until(() -> !steps.shop.context.getBean(Shards.class).owned().isEmpty());
      Consumer<Runnable> annotated = body -> steps.call(Methods::bare, body);
      for (Methods.Choice scope : List.<Methods.Choice>of(Methods::bare, Methods::notSupported)) {
        writeAfter(steps, scope, Mode.LOCK, annotated);
        writeAfter(steps, scope, Mode.LEADER, annotated);
        writeAfter(steps, scope, Mode.PLAIN, steps.shop.context.getBean(Sharded.class)::run);
      }
    }
  }

  private static void writeAfter(
      Scenarios steps, Methods.Choice scope, Mode mode, Consumer<Runnable> guard) {
    List<String> elections = new ArrayList<>();
    Runnable caller =
        () -> {
          guard.accept(() -> {
            elections.add(CurrentLeadership.find().orElseThrow().election().value());
            steps.tx(steps::count);
            find(steps);
            steps.count();
          });
          Runnable restore = steps.shop.rows.replaceLeader(elections.getFirst());
          try {
            steps.count();
            assertThat(steps.em.find(Purchase.class, 2L)).isNull();
            steps.mail();
          } finally {
            restore.run();
          }
        };
    var request = steps.run("later writes", () -> steps.plain(scope, caller)).request;
    assertThat(steps.shop.request(mode, 1, request)).hasToString("[customer.total=3, mailed=true]");
  }

  @Test
  void aStaleChangeIsNotFlushedAndTheCallerStillLoadsLazily() {
    for (Scenarios steps : APPLICATIONS) {
      Runnable caller =
          () -> {
            Purchase order = find(steps);
            try {
              steps.call(
                  Methods::bare,
                  () -> {
                    order.pay();
                    find(steps).add();
                    CurrentLeadership.find().orElseThrow().giveUp("as if the lease had ended");
                  });
            } catch (IncumbentException _) {
              steps.update("customer SET total = " + order.items().size());
            }
          };
      var stale = steps.run("stale", () -> steps.plain(Methods::supports, caller), steps::mail);
      // Only a view outlives the scope, and has the change at the next flush.
      assertThat(steps.shop.request(Mode.LOCK, 1, stale.request).toString())
          .endsWith(
              steps.shop.hasView()
                  ? "again. [customer.total=1]"
                  : "[customer.total=1, mailed=true]");
    }
  }

  @Test
  void manyResultsLoadLazilyOnOneConnectionAndTheirSessionsClose() {
    for (Scenarios steps : APPLICATIONS) {
      var pool = steps.shop.context.getBean(HikariDataSource.class).getHikariPoolMXBean();
      List<Purchase> results = new ArrayList<>();
      List<Session> sessions = new ArrayList<>();
      Runnable body =
          () -> {
            results.add(find(steps));
            sessions.add((Session) steps.em.getDelegate());
          };
      Runnable caller =
          () -> {
            find(steps);
            for (int i = 0; i < 30; i++) {
              steps.call(Methods::bare, body);
            }
            int reserved = pool.getActiveConnections();
            for (Purchase order : results) {
              assertThat(order.items()).containsExactly("a");
              assertThat(steps.em.find(Purchase.class, 2L)).isNull();
              Await.until(() -> pool.getActiveConnections() <= reserved + 1);
            }
          };
      assertThat(request(steps, caller)).hasToString("[]");
      assertThat(sessions).hasSize(30).noneMatch(Session::isOpen);
    }
  }

  @Test
  void theSessionOfABodyThatTakesAnotherLockReturnsItsConnection() {
    for (Scenarios steps : APPLICATIONS) {
      var inner = steps.shop.context.getBean(ClusterLocks.class).builder("inner").build();
      List<Purchase> results = new ArrayList<>();
      List<SessionImplementor> sessions = new ArrayList<>();
      Runnable body =
          () -> {
            results.add(find(steps));
            sessions.add((SessionImplementor) steps.em.getDelegate());
            try {
              inner.call("key", Duration.ofMinutes(1), _ -> find(steps));
            } catch (Exception e) {
              throw Shop.unchecked(e);
            }
          };
      Runnable load = () -> assertThat(results.getFirst().items()).containsExactly("a");
      assertThat(request(steps, () -> steps.call(Methods::bare, body), load)).hasToString("[]");
      var connection = sessions.getFirst().getJdbcCoordinator().getLogicalConnection();
      assertThat(connection.isPhysicallyConnected()).isFalse();
    }
  }

  /** Spring 7 binds such holders for Hibernate's native Session and StatelessSession. */
  @Test
  void acceptsAHolderWithAGivenConnectionOrWithoutAnEntityManager() throws Exception {
    Scenarios steps = APPLICATIONS.getFirst();
    var factory = steps.em.getEntityManagerFactory().unwrap(SessionFactory.class);
    try (var connection = steps.shop.context.getBean(DataSource.class).getConnection();
        Session session = factory.withOptions().connection(connection).openSession()) {
      for (var holder : List.of(new EntityManagerHolder(session), new EntityManagerHolder(null))) {
        holder.setSynchronizedWithTransaction(true);
        var outcome =
            request(
                steps,
                () -> TransactionSynchronizationManager.bindResource(this, holder),
                steps::pay,
                () -> TransactionSynchronizationManager.unbindResource(this));
        assertThat(outcome).hasToString("[paid=true]");
      }
      assertThat(session.find(Purchase.class, 1L).paid()).isTrue();
    }
  }

  private static Shop.Outcome request(Scenarios steps, Runnable... caller) {
    Runnable all = () -> List.of(caller).forEach(Runnable::run);
    return steps.shop.request(
        Mode.LOCK, 1, steps.run("scope", () -> steps.plain(Methods::notSupported, all)).request);
  }

  /** Like a derived query, and unlike {@code findById}, this begins no transaction. */
  private static Purchase find(Scenarios steps) {
    return steps.em.find(Purchase.class, 1L);
  }

  private static void add(Scenarios steps) {
    Purchase order = find(steps);
    order.add();
    steps.purchases.save(order);
  }
}
