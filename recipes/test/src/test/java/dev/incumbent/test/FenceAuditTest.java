package dev.incumbent.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Phaser;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.hibernate.cfg.JdbcSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(IncumbentExtension.class)
class FenceAuditTest {
  private static final String INSERT = "INSERT INTO invoice VALUES (1)";
  private static final Executor WORKER = work -> new Thread(work, "worker-1").start();

  private final JdbcDataSource pool = new JdbcDataSource();
  private FencedDataSource database;
  private Leadership leadership;
  private FenceAudit audit;

  @BeforeEach
  void lead(TestCoordinator coordinator) throws SQLException {
    pool.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    database = FencedDataSource.of(pool);
    database.create();
    run("CREATE TABLE invoice (id INT)");
    run("CREATE TABLE account (id INT PRIMARY KEY)");
    LeadOptions options = LeadOptions.defaults().fencedBy(database.fence());
    coordinator.connect().lead("billing", options, it -> it.stopSignal().await());
    leadership = coordinator.awaitLeadership("billing");
    audit = FenceAudit.of(database);
  }

  @AfterEach
  void close() {
    audit.close();
  }

  @Test
  void acceptsAContinuationOnAWrappedExecutor() throws Exception {
    CompletableFuture<Void> reply = new CompletableFuture<>();
    leadership.call(() -> reply.thenRunAsync(() -> run(INSERT), CurrentLeadership.wrap(WORKER)));
    reply.complete(null);

    audit.awaitWrites(1, Duration.ofMinutes(1)).assertAllWritesFenced();
  }

  @Test
  void findsAContinuationOnABareExecutor() throws Exception {
    CompletableFuture<Void> reply = new CompletableFuture<>();
    leadership.call(() -> reply.thenRunAsync(() -> run(INSERT), WORKER));
    reply.complete(null);

    assertThatThrownBy(audit.awaitWrites(1, Duration.ofMinutes(1))::assertAllWritesFenced)
        .isInstanceOf(AssertionError.class)
        .hasMessageStartingWith(INSERT + " on worker-1 was not fenced. Use leadership.executor(")
        .cause()
        .hasStackTraceContaining("FenceAuditTest.run");
  }

  @Test
  void passesAContinuationOnTheLeadershipsExecutor() {
    CompletableFuture<Void> reply = new CompletableFuture<>();
    reply.thenRunAsync(() -> run(INSERT), leadership.executor(WORKER));
    reply.complete(null);

    audit.awaitWrites(1, Duration.ofMinutes(1)).assertAllWritesFenced();
  }

  @Test
  void passesABoundDataSourceUntilItsLeaderIsRevoked(TestCoordinator coordinator) throws Exception {
    try (Connection connection = database.boundTo(leadership).getConnection()) {
      run(connection, INSERT);
      audit.assertAllWritesFenced();

      coordinator.revoke("billing");
      Leadership next = coordinator.awaitLeadership("billing");
      assertThatThrownBy(() -> run(connection, INSERT)).isInstanceOf(StaleTokenException.class);
      assertThatThrownBy(() -> next.call(() -> run(connection, INSERT)))
          .isInstanceOf(StaleTokenException.class);
    }
  }

  @Test
  @Tag("client")
  void ignoresACoordinatorThatWasGivenTheFencedDataSource() {
    try (Incumbent incumbent = Incumbent.connect(database)) {
      incumbent.lead("mail", LeadOptions.defaults().fencedBy(database.fence()), _ -> run(INSERT));
      audit.awaitWrites(1, Duration.ofMinutes(1));
    }

    audit.assertAllWritesFenced();
  }

  @Test
  void acceptsTheCheckedCommitsOfAParallelStream() throws Exception {
    Phaser onTwoThreads = new Phaser(2);
    Callable<List<Boolean>> stream =
        () ->
            IntStream.range(0, 2)
                .parallel()
                .mapToObj(_ -> onTwoThreads.arriveAndAwaitAdvance() > 0 && run(INSERT))
                .toList();
    // On this thread, the stream would use JUnit's pool, which may have no second thread for it.
    FutureTask<List<Boolean>> work = new FutureTask<>(() -> leadership.call(stream));
    new Thread(work).start();

    assertThat(work.get()).hasSize(2);
    audit.assertAllWritesFenced();
  }

  @Test
  void findsAJpaFlushAfterTheWorkHasReturned() throws Exception {
    Configuration jpa = new Configuration().addAnnotatedClass(Account.class);
    jpa.getProperties().put(JdbcSettings.JAKARTA_NON_JTA_DATASOURCE, database);
    try (SessionFactory factory = jpa.buildSessionFactory();
        EntityManager entities = factory.createEntityManager()) {
      entities.getTransaction().begin();
      leadership.call(() -> persist(entities, 1, true));
      entities.getTransaction().commit();
      audit.assertAllWritesFenced();

      entities.getTransaction().begin();
      leadership.call(() -> persist(entities, 2, false));
      entities.getTransaction().commit();
    }

    assertThatThrownBy(audit::assertAllWritesFenced)
        .hasMessageContainingAll("insert into Account", "1 of 2");
  }

  @Test
  void passesAWriteWhoseTransactionBecomesFencedLater() throws Exception {
    try (Connection connection = begin()) {
      run(connection, INSERT);
      leadership.call(() -> run(connection, "SELECT 1"));
      connection.commit();
    }

    audit.assertAllWritesFenced();
  }

  @Test
  void findsAWriteHoweverItsTransactionCommits() throws Exception {
    try (Connection connection = begin()) {
      run(connection, INSERT);
      assertNothingWritten();
      connection.commit();
      assertUnfenced("1 of 1");
      run(connection, INSERT);
      run(connection, "COMMIT");
      assertUnfenced("2 of 2");
      run(connection, INSERT);
      run(connection, "CREATE TABLE commits_implicitly (id INT)");
      connection.rollback();
      assertUnfenced("4 of 4");
      run(connection, INSERT);
      connection.setAutoCommit(true);
      assertUnfenced("5 of 5");
      run(connection, "BEGIN");
      run(connection, INSERT);
      assertUnfenced("5 of 5");
    }
    // A transaction manager commits after the connection is closed.
    assertUnfenced("6 of 6");
  }

  @Test
  void findsBatchesAndUpdatableResults() throws Exception {
    try (Connection connection = database.getConnection();
        PreparedStatement prepared = connection.prepareStatement(INSERT);
        Statement statement =
            connection.createStatement(
                ResultSet.TYPE_SCROLL_INSENSITIVE, ResultSet.CONCUR_UPDATABLE)) {
      prepared.addBatch();
      prepared.executeBatch();
      statement.addBatch("INSERT INTO account VALUES (1)");
      statement.addBatch("INSERT INTO account VALUES (1)");
      assertThatThrownBy(statement::executeBatch).isInstanceOf(SQLException.class);
      ResultSet rows = statement.executeQuery("SELECT id FROM account");
      rows.next();
      rows.deleteRow();
    }

    assertUnfenced("4 of 4");
  }

  @Test
  void failsIfNoWriteOfTheApplicationCommitted() throws Exception {
    run("SELECT * FROM invoice");
    leadership.call(() -> run("SELECT * FROM invoice"));
    run("UPDATE incumbent_fence SET claimed_at = claimed_at");
    FencedDataSource.withoutFence(() -> run(INSERT));
    leadership.call(() -> FencedDataSource.withoutFence(() -> run(INSERT)));
    try (Connection connection = begin()) {
      run(connection, INSERT);
      connection.rollback();
      run(connection, INSERT);
      run(connection, "ROLLBACK");
      leadership.call(() -> run(connection, INSERT));
      connection.rollback();
    }
    audit.close();
    run(INSERT);

    assertNothingWritten();
    assertThatThrownBy(() -> audit.awaitWrites(1, Duration.ofMillis(1)))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("Only 0 of 1");
  }

  @Test
  void failsIfFencingIsOff() {
    assertThatThrownBy(() -> FenceAudit.of(pool))
        .isInstanceOf(AssertionError.class)
        .hasMessageStartingWith("Fencing is off");
  }

  @Test
  void twoAuditsSeeTheSameWritesAlsoThroughAWrapper() {
    DataSource wrapper =
        (DataSource)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DataSource.class},
                (_, method, args) -> method.invoke(database, args));
    try (FenceAudit second = FenceAudit.of(wrapper)) {
      run(INSERT);
      assertThatThrownBy(second::assertAllWritesFenced).hasMessageContaining("1 of 1");
    }
    run(INSERT);

    assertUnfenced("2 of 2");
  }

  @Test
  void keepsTwentyStackTraces() {
    IntStream.range(0, 25).forEach(_ -> run(INSERT));

    assertThatThrownBy(audit::assertAllWritesFenced)
        .hasMessageContaining("25 of 25")
        .satisfies(failure -> assertThat(failure.getSuppressed()).hasSize(19));
  }

  @Test
  void findsWritesThroughUnwrappedObjects() throws Exception {
    try (Connection connection = database.getConnection()) {
      Connection driver = connection.unwrap(Connection.class);
      run(driver, INSERT);
      // It is not fenced in production, so the audit must not fence it.
      leadership.call(() -> run(driver, INSERT));
      connection.prepareStatement(INSERT).unwrap(PreparedStatement.class).execute();
      Statement batch = connection.createStatement().unwrap(Statement.class);
      batch.addBatch(INSERT);
      batch.executeBatch();
      connection.setAutoCommit(false);
      run(driver, INSERT);
      driver.rollback();
      run(connection, INSERT);
      driver.commit();
      connection.rollback();
    }

    assertUnfenced("5 of 5");
  }

  @Test
  void wrapsUnwrappedObjectsOnlyWhileItIsOpen() throws Exception {
    audit.close();
    try (Connection connection = database.getConnection()) {
      assertThat(Proxy.isProxyClass(connection.unwrap(Connection.class).getClass())).isFalse();
    }
  }

  @Test
  void findsWhatAScriptCommitsBeforeARollback() throws Exception {
    try (Connection connection = begin()) {
      run(connection, INSERT + "; COMMIT; " + INSERT + "; SELECT '; COMMIT'");
      connection.rollback();
      assertUnfenced("1 of 1");
      leadership.call(() -> run(connection, (INSERT + "; COMMIT;").repeat(2)));
      connection.rollback();
    }

    assertUnfenced("2 of 3");
  }

  private void assertUnfenced(String count) {
    assertThatThrownBy(audit::assertAllWritesFenced)
        .hasMessageContaining("Unfenced writes: " + count);
  }

  private void assertNothingWritten() {
    assertThatThrownBy(audit::assertAllWritesFenced).hasMessageContaining("committed no write");
  }

  private Connection begin() throws SQLException {
    Connection connection = database.getConnection();
    connection.setAutoCommit(false);
    return connection;
  }

  private boolean run(String sql) {
    try (Connection connection = database.getConnection()) {
      return run(connection, sql);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  private static boolean run(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
      return true;
    }
  }

  private static Account persist(EntityManager entities, int id, boolean flushes) {
    Account account = new Account();
    account.id = id;
    entities.persist(account);
    if (flushes) {
      entities.flush();
    }
    return account;
  }

  @Entity(name = "Account")
  static class Account {
    @Id int id;
  }
}
