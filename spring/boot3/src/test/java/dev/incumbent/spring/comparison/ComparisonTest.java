package dev.incumbent.spring.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.spring.comparison.Entities.Purchase;
import dev.incumbent.spring.comparison.Shop.Mode;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.hibernate.bytecode.enhance.spi.DefaultEnhancementContext;
import org.hibernate.bytecode.enhance.spi.Enhancer;
import org.hibernate.bytecode.enhance.spi.UnloadedField;
import org.hibernate.bytecode.internal.bytebuddy.BytecodeProviderImpl;
import org.hibernate.engine.spi.ManagedEntity;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.Bean;
import org.springframework.core.OverridingClassLoader;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;

/**
 * T-1: each scenario is an HTTP request to an application on PostgreSQL, and gives the same
 * response and rows with and without an annotation. Isolated, because Spring Boot sets up the
 * process's logging.
 */
@Tag("spring")
@Timeout(600)
@Isolated
class ComparisonTest {
  private static PostgresServer server;

  @BeforeAll
  static void startServer() throws Exception {
    server = PostgresServer.begin(List.of("fsync=off"));
  }

  @AfterAll
  static void stopServer() throws Exception {
    server.stop();
  }

  private static Shop start(List<Class<?>> beans, String... properties) {
    return new Shop(server.url(server.port()), beans, properties);
  }

  @Tag("ci")
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void t1_anAnnotationChangesNothingAndAReplacedLeaderWritesNothing(boolean openInView) {
    try (Shop shop = start(List.of(), "spring.jpa.open-in-view=" + openInView)) {
      Comparison comparison = Comparison.ofAll(shop);
      comparison.compareWithPlain();
      for (Mode mode : List.of(Mode.LEADER, Mode.LOCK, Mode.JOB)) {
        comparison.compareReplaced(mode);
      }
      assertThat(comparison.differences).isEmpty();
    }
  }

  @Test
  void t1_holdsForEnhancedEntities() throws Exception {
    ClassLoader loader = new EnhancingLoader();
    var run =
        new FutureTask<>(
            (Callable<?>)
                loader
                    .loadClass(Enhanced.class.getName())
                    .getConstructor(String.class)
                    .newInstance(server.url(server.port())));
    Thread thread = new Thread(run);
    thread.setContextClassLoader(loader);
    thread.start();
    assertThat(run.get()).isEqualTo(List.of());
  }

  @Test
  void k8_listenersOfJdbcTransactionsLock() {
    try (Shop shop = start(List.of(JdbcTransactions.class))) {
      Comparison comparison = new Comparison(shop, new ListenerScenarios(shop).all);
      comparison.compareWithPlain();
      comparison.compareReplaced(Mode.LEADER);
      comparison.compareReplaced(Mode.LOCK);
      assertThat(comparison.differences).isEmpty();
    }
  }

  @Test
  void moreRequestsAndListenersThanConnectionsLoseNoUpdate() {
    try (Shop shop = start(List.of())) {
      Scenarios steps = new Scenarios(shop);
      Scenario deposit =
          steps.run("deposit", steps::order, () -> steps.body(() -> steps.order().add()));
      assertThat(shop.request(Mode.LOCK, 40, deposit.request)).hasToString("[amount=40]");
      assertThat(exhaustPoolWithListeners(shop, new AtomicInteger()))
          .hasToString("[customer.total=40]");
      assertThat(shop.misuses()).isEmpty();
    }
  }

  @Test
  void reportsListenersOfJdbcTransactionsThatExhaustThePool() {
    try (Shop shop = start(List.of(JdbcTransactions.class), "wait=3s")) {
      Scenarios steps = new Scenarios(shop);
      // The first lock reserves the connections for claims.
      Await.until(() ->
          shop.request(Mode.LOCK, 1, steps.run("pay", () -> steps.body(steps::count)).request)
              .response()
              .isEmpty());
      var returned = new AtomicInteger();
      var outcome = exhaustPoolWithListeners(shop, returned);
      assertThat(returned).hasValueLessThan(40);
      assertThat(outcome)
          .hasToString(returned.get() == 0 ? "[]" : "[customer.total=" + returned + "]");
      assertThat(shop.misuses()).anyMatch(it -> it.contains("Make the listener @Async"));
    }
  }

  /** Of 40 listeners, none locks before requests are waiting for a connection. */
  private static Shop.Outcome exhaustPoolWithListeners(Shop shop, AtomicInteger returned) {
    Scenarios steps = new Scenarios(shop);
    var pool = shop.context.getBean(HikariDataSource.class);
    var started = new AtomicInteger();
    Runnable listener =
        () -> {
          Await.until(() ->
              started.get() > 0
                  || pool.getHikariPoolMXBean().getActiveConnections()
                      == pool.getMaximumPoolSize());
          started.incrementAndGet();
          steps.call(Methods::requiresNew, steps::count);
          returned.incrementAndGet();
        };
    return shop.request(
        Mode.LOCK,
        40,
        steps.run("order", () -> steps.tx(() -> steps.afterCommit(listener))).request);
  }

  static class JdbcTransactions {
    @Bean
    PlatformTransactionManager transactionManager(DataSource database) {
      return new DataSourceTransactionManager(database);
    }
  }

  /** Runs in the class loader that enhances the entities. */
  public record Enhanced(String url) implements Callable<List<String>> {
    @Override
    public List<String> call() {
      assertThat(new Purchase()).isInstanceOf(ManagedEntity.class);
      try (Shop shop = new Shop(url, List.of())) {
        Comparison comparison = Comparison.ofAll(shop);
        comparison.compareWithPlain();
        comparison.compareReplaced(Mode.LEADER);
        return comparison.differences;
      }
    }
  }

  /** Adds lazy loading and dirty tracking, as Hibernate's build plugins do by default. */
  private static final class EnhancingLoader extends OverridingClassLoader {
    private final Enhancer enhancer =
        new BytecodeProviderImpl()
            .getEnhancer(
                new DefaultEnhancementContext() {
                  @Override
                  @SuppressWarnings({"deprecation", "removal"})
                  public boolean doBiDirectionalAssociationManagement(UnloadedField field) {
                    return false;
                  }
                });

    EnhancingLoader() {
      super(ComparisonTest.class.getClassLoader());
    }

    @Override
    protected boolean isEligibleForOverriding(String name) {
      return name.startsWith(ComparisonTest.class.getPackageName());
    }

    @Override
    protected byte[] transformIfNecessary(String name, byte[] bytes) {
      return name.startsWith(Entities.class.getName())
          ? Objects.requireNonNullElse(enhancer.enhance(name, bytes), bytes)
          : bytes;
    }
  }
}
