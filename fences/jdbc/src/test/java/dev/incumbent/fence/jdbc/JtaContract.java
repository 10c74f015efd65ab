package dev.incumbent.fence.jdbc;

import static dev.incumbent.fence.jdbc.FencedDataSourceContract.insert;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.arjPropertyManager;
import com.arjuna.ats.internal.arjuna.objectstore.VolatileStore;
import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionManagerImple;
import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionSynchronizationRegistryImple;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.testing.Await;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.security.NamePrincipal;
import io.agroal.api.security.SimplePassword;
import io.agroal.narayana.NarayanaTransactionIntegration;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Synchronization;
import jakarta.transaction.TransactionManager;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Narayana with Agroal, as in Quarkus. The transaction manager commits past the fence's proxy. */
abstract class JtaContract {
  static final TransactionManager MANAGER = narayana();

  private AgroalDataSource pool;
  private FencedScene scene;

  abstract Database database();

  /** The driver's {@code XADataSource}. */
  abstract String xaClass();

  private static TransactionManager narayana() {
    arjPropertyManager.getCoordinatorEnvironmentBean().setTransactionStatusManagerEnable(false);
    arjPropertyManager
        .getObjectStoreEnvironmentBean()
        .setObjectStoreType(VolatileStore.class.getName());
    BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, "communicationStore")
        .setObjectStoreType(VolatileStore.class.getName());
    return new TransactionManagerImple();
  }

  private void start(boolean isXa) throws SQLException {
    pool = newPool(isXa);
    scene = FencedScene.created(database(), pool);
    scene.claim(5);
  }

  private AgroalDataSource newPool(boolean isXa) throws SQLException {
    return agroal(database(), isXa ? xaClass() : "");
  }

  /** A pool of one connection, which is an XA connection unless the class is empty. */
  static AgroalDataSource agroal(Database database, String xaClass) throws SQLException {
    Database.Address address = database.address();
    var config = new AgroalDataSourceConfigurationSupplier();
    var factory =
        config
            .connectionPoolConfiguration()
            .maxSize(1)
            .acquisitionTimeout(Duration.ofSeconds(30))
            .transactionIntegration(
                new NarayanaTransactionIntegration(
                    MANAGER, new TransactionSynchronizationRegistryImple()))
            .connectionFactoryConfiguration()
            .jdbcUrl(address.url())
            .principal(new NamePrincipal(address.user()))
            .credential(new SimplePassword(address.password()));
    if (!xaClass.isEmpty()) {
      factory.connectionProviderClassName(xaClass);
    }
    return AgroalDataSource.from(config);
  }

  @AfterEach
  final void close() throws Exception {
    if (MANAGER.getTransaction() != null) {
      MANAGER.rollback();
    }
    pool.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  final void reportsAWriteOfTheLastFlushBeforeObserversRun(boolean isTask) throws Exception {
    start(false);
    var reported = scene.reported(6);
    List<Integer> seen = new ArrayList<>();
    MANAGER.begin();
    MANAGER
        .getTransaction()
        .registerSynchronization(
            new Synchronization() {
              @Override
              public void beforeCompletion() {}

              @Override
              public void afterCompletion(int status) {
                seen.add(reported.commits().get());
              }
            });
    new TransactionSynchronizationRegistryImple()
        .registerInterposedSynchronization(
            new Synchronization() {
              @Override
              public void beforeCompletion() {
                assertThatCode(() -> reported.run(isTask, () -> insert(scene, "flushed", 6)))
                    .doesNotThrowAnyException();
                seen.add(reported.commits().get());
              }

              @Override
              public void afterCompletion(int status) {}
            });
    MANAGER.commit();

    assertThat(seen).containsExactly(0, 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  final void s3_aLostPeriodicTaskQueriesIfItsTransactionCanBeReadOnly(boolean isXa)
      throws Exception {
    start(isXa);
    TestLeadership work = scene.leadership(5);
    Lineage periodic = CurrentLeadership.call(work, Lineage::capture).periodic(this);
    work.giveUp("expired");
    MANAGER.begin();
    try (var _ = periodic.renewed().enter()) {
      SqlDialect dialect = database().dialect();
      if (dialect == SqlDialect.POSTGRESQL || (dialect != SqlDialect.H2 && !isXa)) {
        assertThat(FencedDataSourceContract.count(scene)).isZero();
        MANAGER.commit();
      } else {
        assertThatThrownBy(() -> FencedDataSourceContract.count(scene))
            .isInstanceOf(LeadershipLostException.class);
        MANAGER.rollback();
      }
    }
    insert(scene, "of a request", 0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  final void s3_aCaughtRejectionKeepsTheTransactionFromCommitting(boolean isXa) throws Exception {
    start(isXa);
    scene.claim(6);
    MANAGER.begin();
    writeAsHibernateDoes("before the rejection");
    assertThatThrownBy(() -> scene.lead(5, () -> insert(scene, "stale", 5)))
        .isInstanceOf(StaleTokenException.class);
    Throwable later = catchThrowable(() -> writeAsHibernateDoes("after the rejection"));
    Throwable commit = catchThrowable(MANAGER::commit);

    assertThat(scene.entries()).isEmpty();
    assertThat(later).isInstanceOf(SQLException.class);
    // H2's XA resource outlives its connection, and commits an empty transaction.
    if (!isXa || database().dialect() != SqlDialect.H2) {
      assertThat(commit).isInstanceOfAny(RollbackException.class, HeuristicMixedException.class);
    }
    assertThatThePoolStillWorks(6);
  }

  @Test
  final void aLeaseThatExpiresBetweenTwoWritesUndoesTheFirst() throws Exception {
    start(false);
    MANAGER.begin();
    scene.lead(5, () -> insert(scene, "in time", 5));
    assertThatThrownBy(() -> scene.lead(5, () -> Duration.ZERO, () -> insert(scene, "late", 5)))
        .isInstanceOf(LeadershipLostException.class);

    assertThatThrownBy(MANAGER::commit).isInstanceOf(RollbackException.class);
    assertThat(scene.entries()).isEmpty();
    assertThatThePoolStillWorks(5);
  }

  @Test
  final void s3_theLockOutlastsItsConnectionHandle() throws Exception {
    start(false);
    MANAGER.begin();
    scene.lead(5, () -> insert(scene, "paused before the commit", 5));
    scene.claim(6);

    assertThatThrownBy(MANAGER::commit).isInstanceOf(RollbackException.class);
    assertThat(scene.entries()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  final void s3_aConnectionServesOnlyOneTransaction(boolean isXa) throws Exception {
    start(isXa);
    MANAGER.begin();
    try (Connection connection = scene.lead(5, scene.dataSource()::getConnection)) {
      scene.ledger().write(connection, "first", 5);
      MANAGER.commit();
      assertThat(connection.isClosed()).isTrue();
    }
  }

  /** For a database whose server allows prepared transactions. */
  final void rejectWithASecondResource() throws Exception {
    start(true);
    try (AgroalDataSource second = newPool(true)) {
      MANAGER.begin();
      try (Connection connection = second.getConnection()) {
        scene.ledger().write(connection, "in another resource", 0);
      }
      assertThatThrownBy(() -> scene.lead(4, () -> insert(scene, "stale", 4)))
          .isInstanceOf(StaleTokenException.class);

      assertThatThrownBy(MANAGER::commit)
          .isInstanceOfAny(RollbackException.class, HeuristicMixedException.class);
      assertThat(scene.entries()).isEmpty();
    }
  }

  private void assertThatThePoolStillWorks(long token) throws Exception {
    MANAGER.begin();
    scene.lead(token, () -> insert(scene, "first", token) && insert(scene, "second", token));
    MANAGER.commit();
    assertThat(scene.entries()).containsExactly("first", "second");
  }

  /** Through the pool itself, which hands out the transaction's one connection. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  final void s3_checksATaskWhenTheManagerCommits(boolean isXa) throws Exception {
    start(isXa);
    TestLeadership work = scene.leadership(5);
    MANAGER.begin();
    FencedScene.inTask(work, () -> insert(scene, "in time", 0) && insert(scene, "too", 0));
    MANAGER.commit();
    assertThat(TaskContract.isAwaited(work)).isFalse();
    MANAGER.begin();
    FencedScene.inTask(work, () -> insert(scene, "stale", 0));
    scene.claim(6);

    assertThatThrownBy(MANAGER::commit).hasRootCauseInstanceOf(StaleTokenException.class);
    assertThat(scene.entries()).containsExactly("in time", "too");
  }

  @Test
  final void aTasksTransactionOutlastsItsLock() throws Exception {
    start(false);
    TestLeadership lock = scene.leadership(5);
    MANAGER.begin();
    FencedScene.inTask(lock, () -> insert(scene, "receipt", 0));
    Lineage.detach(lock);
    assertThat(TaskContract.isAwaited(lock)).isFalse();
    lock.giveUp("released");
    scene.claim(6);
    MANAGER.commit();

    assertThat(scene.entries()).containsExactly("receipt");
  }

  @Test
  final void s3_checksATaskThatWritesOnlyInTheLastFlush() throws Exception {
    start(false);
    TestLeadership work = scene.leadership(5);
    commitWithFlush(work, "in time");
    Await.until(() -> !TaskContract.isAwaited(work));
    scene.claim(6);

    assertThatThrownBy(() -> commitWithFlush(work, "stale"))
        .hasRootCauseInstanceOf(StaleTokenException.class);
    assertThat(scene.entries()).containsExactly("in time");
  }

  private void commitWithFlush(TestLeadership work, String entry) throws Exception {
    MANAGER.begin();
    new TransactionSynchronizationRegistryImple()
        .registerInterposedSynchronization(
            new Synchronization() {
              @Override
              public void beforeCompletion() {
                insert(scene, entry, 0);
              }

              @Override
              public void afterCompletion(int status) {}
            });
    FencedScene.inTask(
        work,
        () -> {
          MANAGER.commit();
          return true;
        });
  }

  private void writeAsHibernateDoes(String entry) throws SQLException {
    try (Connection connection = pool.getConnection()) {
      scene.ledger().write(connection, entry, 0);
    }
  }
}
