package dev.incumbent.jobs;

import static java.time.ZoneOffset.UTC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.arjPropertyManager;
import com.arjuna.ats.internal.arjuna.objectstore.VolatileStore;
import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionSynchronizationRegistryImple;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import dev.incumbent.Incumbent;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.testing.Await;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.narayana.NarayanaTransactionIntegration;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls of {@link Jobs} inside a transaction of Narayana with Agroal, as in Quarkus. */
abstract class JtaJobsContract {
  private static final TransactionManager MANAGER = narayana();
  private static final JobDefinition REPORT = JobDefinition.of("report", "@yearly", UTC);

  private String url;
  private AgroalDataSource pool;
  private FencedDataSource database;
  private Incumbent incumbent;
  private Jobs jobs;

  /** Returns the URL of an empty database. */
  abstract String newDatabase() throws SQLException;

  private static TransactionManager narayana() {
    arjPropertyManager.getCoordinatorEnvironmentBean().setTransactionStatusManagerEnable(false);
    arjPropertyManager
        .getObjectStoreEnvironmentBean()
        .setObjectStoreType(VolatileStore.class.getName());
    BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, "communicationStore")
        .setObjectStoreType(VolatileStore.class.getName());
    return com.arjuna.ats.jta.TransactionManager.transactionManager();
  }

  private AgroalDataSource newPool(int size, Duration wait) throws SQLException {
    var config = new AgroalDataSourceConfigurationSupplier();
    config
        .connectionPoolConfiguration()
        .maxSize(size)
        .acquisitionTimeout(wait)
        .transactionIntegration(
            new NarayanaTransactionIntegration(
                MANAGER, new TransactionSynchronizationRegistryImple()))
        .connectionFactoryConfiguration()
        .jdbcUrl(url);
    return AgroalDataSource.from(config);
  }

  /** Creates everything inside the caller's transaction, as lazy beans are. */
  @BeforeEach
  final void beginAndWrite() throws Exception {
    url = newDatabase();
    execute(url, "CREATE TABLE note (id int)");
    pool = newPool(12, Duration.ofSeconds(30));
    database = FencedDataSource.of(pool);
    MANAGER.setTransactionTimeout(600);
    MANAGER.begin();
    write(database);
    incumbent = Incumbent.connect(pool);
    jobs = Jobs.builder(incumbent, database).build();
    jobs.schedule(REPORT, _ -> {});
  }

  @AfterEach
  final void close() throws Exception {
    if (MANAGER.getTransaction() != null) {
      MANAGER.rollback();
    }
    jobs.close();
    incumbent.close();
    pool.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  final void everyCallCommitsByItself(boolean commits) throws Exception {
    Transaction own = MANAGER.getTransaction();
    jobs.schedule(JobDefinition.onRequest("retired"), _ -> {});
    JobTester.run(jobs, "retired", Instant.EPOCH);
    assertThat(jobs.history("retired", 5)).hasSize(1);
    assertThat(jobs.unschedule("retired")).isTrue();
    assertThat(jobs.remove("retired")).isTrue();
    Await.answer(jobs.drain());
    jobs.reschedule(JobDefinition.of("report", "@monthly", UTC));
    assertThat(jobs.runNow("report")).isTrue();
    assertThat(jobs.cancel("report")).isTrue();
    assertThat(jobs.skipNext("report")).isPresent();
    assertThat(jobs.pause("report") && jobs.resume("report")).isTrue();
    assertThat(jobs.pause("report") && jobs.resumeWithoutCatchUp("report")).isTrue();
    assertThat(jobs.pause("report")).isTrue();

    assertThat(MANAGER.getTransaction()).isEqualTo(own);
    write(database);
    assertThat(notes()).isZero();
    if (commits) {
      MANAGER.commit();
    } else {
      MANAGER.rollback();
    }
    assertThat(notes()).isEqualTo(commits ? 2 : 0);
    assertThat(jobs.list()).singleElement().matches(JobInfo::paused);
  }

  @Test
  final void worksInATransactionThatIsMarkedForRollback() throws Exception {
    MANAGER.setRollbackOnly();

    assertThat(jobs.pause("report")).isTrue();
    assertThatThrownBy(MANAGER::commit).isInstanceOf(RollbackException.class);
    assertThat(jobs.store().get("report").paused()).isTrue();
    assertThat(notes()).isZero();
  }

  @Test
  final void aTransactionThatHasTimedOutStillFails() throws Exception {
    MANAGER.rollback();
    MANAGER.setTransactionTimeout(1);
    MANAGER.begin();
    Await.until(() -> MANAGER.getStatus() == Status.STATUS_ROLLEDBACK);

    assertThat(jobs.pause("report")).isTrue();
    assertThatThrownBy(() -> write(database)).isInstanceOf(SQLException.class);
    assertThatThrownBy(MANAGER::commit).isInstanceOf(RollbackException.class);
    assertThat(notes()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  final void aCallWithoutAConnectionLeavesTheTransactionUsable(boolean interrupts)
      throws Exception {
    MANAGER.rollback();
    try (AgroalDataSource single = newPool(1, Duration.ofSeconds(3))) {
      MANAGER.begin();
      write(single);
      if (interrupts) {
        Thread.currentThread().interrupt();
      }
      Throwable failure = catchThrowable(() -> JobStore.of(single).pause("report"));

      assertThat(Thread.interrupted()).isEqualTo(interrupts);
      assertThat(failure).isInstanceOf(UnavailableException.class);
      write(single);
      MANAGER.commit();
    }
    assertThat(notes()).isEqualTo(2);
  }

  @Test
  final void aJobControlsAnotherInsideItsFencedTransaction() throws Exception {
    jobs.scheduleWithOwnTransaction(
        JobDefinition.onRequest("caller"),
        run -> {
          MANAGER.begin();
          write(database);
          assertThat(jobs.pause("report")).isTrue();
          try (Connection connection = database.getConnection()) {
            run.complete(connection);
          }
          MANAGER.commit();
        });
    JobTester.run(jobs, "caller", Instant.EPOCH);

    assertThat(notes()).isOne();
    assertThat(jobs.store().get("report").paused()).isTrue();
  }

  @Test
  final void worksAfterClose() throws Exception {
    jobs.close();

    assertThat(jobs.pause("report")).isTrue();
    jobs.schedule(REPORT, _ -> {});
    MANAGER.commit();
    assertThat(notes()).isOne();
  }

  @Test
  final void aRoutingDataSourceSeesTheCallersThread() {
    Set<Thread> borrowers = new HashSet<>();
    Object routing =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {DataSource.class},
            (_, method, arguments) -> {
              borrowers.add(Thread.currentThread());
              return method.invoke(pool, arguments);
            });

    assertThat(JobStore.of((DataSource) routing).list()).hasSize(1);
    assertThat(borrowers).containsExactly(Thread.currentThread());
  }

  @Test
  final void reservedClaimConnectionsOutlastTheTransaction() throws Exception {
    var reservation = database.reserveClaimConnections();
    try (reservation) {
      assertThat(database.findEvictionProblem()).isNotNull();
      MANAGER.commit();
      JobTester.run(jobs, "report", Instant.EPOCH);
    }
    assertThat(notes()).isOne();
  }

  private static void write(DataSource source) throws SQLException {
    try (Connection connection = source.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("INSERT INTO note VALUES (1)");
    }
  }

  static void execute(String url, String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /** The committed rows. */
  private int notes() throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement();
        ResultSet count = statement.executeQuery("SELECT count(*) FROM note")) {
      count.next();
      return count.getInt(1);
    }
  }
}
