package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.locks.Locks;
import dev.incumbent.shards.Shards;
import dev.incumbent.spring.stacks.StackChecks;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.CacheNamespace;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.cursor.Cursor;
import org.apache.ibatis.session.ExecutorType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * T-1 for the connection of a SUPPORTS caller. Unless a test enlarges it, the pool has only one.
 */
@Tag("spring")
@Execution(ExecutionMode.SAME_THREAD)
class CallerConnectionTest {
  @RegisterExtension static final PostgresSchemas SCHEMAS = new PostgresSchemas();

  private static TestCoordinator coordinator;
  private static Replica replica;
  private static StackChecks checks;
  private static JdbcTemplate outside;
  private static JdbcTemplate jdbc;
  private static Locks locks;

  enum Guard {
    CLUSTER_LOCK,
    LOCKS,
    LEADER_ONLY,
    PER_SHARD;

    void run(Runnable body) {
      call(() -> {
        body.run();
        return "";
      });
    }

    /** A shard's method has no result. */
    <T> T call(Supplier<T> body) {
      Guarded bean = replica.bean(Guarded.class);
      try {
        return switch (this) {
          case CLUSTER_LOCK -> bean.locked(body);
          case LOCKS -> locks.call("key", Duration.ofMinutes(1), _ -> body.get());
          case LEADER_ONLY -> bean.leading(body);
          case PER_SHARD -> {
            List<T> results = new ArrayList<>();
            bean.sharded(() -> results.add(body.get()));
            yield results.getFirst();
          }
        };
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  @BeforeAll
  static void start() {
    String url = SCHEMAS.create();
    checks = new StackChecks(url);
    outside = new JdbcTemplate(new DriverManagerDataSource(url));
    coordinator = TestCoordinator.start();
    replica =
        Replica.start(
            List.of(Guarded.class, Claims.class),
            "a",
            url,
            "incumbent.coordinator=" + coordinator.uri(),
            "incumbent.claims-data-source=claims",
            "incumbent.shards.tenants.count=1",
            "spring.datasource.hikari.maximum-pool-size=1",
            "spring.datasource.hikari.minimum-idle=0");
    jdbc = replica.bean(JdbcTemplate.class);
    locks = replica.bean(ClusterLocks.class).builder("own").build();
    Await.until(() -> replica.leads("job") && !replica.bean(Shards.class).owned().isEmpty());
  }

  @AfterAll
  static void stop() {
    replica.close();
    coordinator.close();
  }

  @AfterEach
  void leavesNothingBehind() {
    var _ = checks.takeEntries();
    assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
    Await.until(() -> pool().getHikariPoolMXBean().getActiveConnections() == 0);
    resizePool(1);
  }

  @ParameterizedTest
  @EnumSource
  void t1_storesTheCallersLaterWrites(Guard guard) throws Exception {
    Entries entries = sessions(ExecutorType.SIMPLE).getMapper(Entries.class);
    List<Runnable> writers = List.of(() -> add("x"), () -> entries.add("x"));
    for (Runnable inBody : writers) {
      for (Runnable inCaller : writers) {
        inScope(() -> guard.run(inBody), () -> afterTakeover(inCaller));
        assertThat(checks.takeEntries()).hasSize(2);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void storesThemAfterABodyThatThrows(Guard guard) throws Exception {
    Entries entries = sessions(ExecutorType.SIMPLE).getMapper(Entries.class);
    inScope(() -> fail(guard, () -> entries.add("a")), () -> afterTakeover(() -> entries.add("b")));
    assertThat(checks.takeEntries()).containsExactly("a", "b");
  }

  @ParameterizedTest
  @EnumSource
  void storesThemIfTheBodysTransactionReplacedTheCallersConnection(Guard guard) {
    Runnable body =
        () -> {
          replica.bean(TransactionTemplate.class).executeWithoutResult(_ -> add("b"));
          add("c");
        };
    inScope(() -> add("a"), () -> guard.run(body), () -> afterTakeover(() -> add("d")));
    assertThat(checks.takeEntries()).containsExactly("a", "b", "c", "d");
  }

  @ParameterizedTest
  @EnumSource
  void storesThemIfTheCallersSessionHadNoConnectionYet(Guard guard) throws Exception {
    SqlSessionTemplate sessions = sessions(ExecutorType.SIMPLE);
    Entries entries = sessions.getMapper(Entries.class);
    inScope(
        sessions::clearCache,
        () -> guard.run(() -> entries.add("a")),
        () -> afterTakeover(() -> entries.add("b")));
    assertThat(checks.takeEntries()).containsExactly("a", "b");
  }

  @ParameterizedTest
  @EnumSource(names = {"LOCKS", "LEADER_ONLY", "PER_SHARD"})
  void storesThemAfterNestedBodiesAndStillFencesTheOuterOne(Guard outer) throws Exception {
    Entries entries = sessions(ExecutorType.SIMPLE).getMapper(Entries.class);
    Runnable body =
        () -> {
          Guard.CLUSTER_LOCK.run(() -> entries.add("a"));
          entries.add("b");
          Guard.CLUSTER_LOCK.run(() -> entries.add("c"));
          assertThatThrownBy(() -> afterTakeover(() -> add("stale")))
              .isInstanceOf(RejectedException.class);
        };
    inScope(() -> outer.run(body), () -> afterTakeover(() -> entries.add("d")));
    assertThat(checks.takeEntries()).containsExactly("a", "b", "c", "d");
  }

  @ParameterizedTest
  @EnumSource
  void keepsTheCallersOwnConnection(Guard guard) throws Exception {
    DataSource database = replica.bean(DataSource.class);
    Entries entries = sessions(ExecutorType.SIMPLE).getMapper(Entries.class);
    inScope(() -> {
      Connection before = DataSourceUtils.getConnection(database);
      DataSourceUtils.releaseConnection(before, database);
      guard.run(() -> entries.add("a"));
      assertThat(DataSourceUtils.getConnection(database)).isSameAs(before);
    });
  }

  @ParameterizedTest
  @EnumSource
  void runsABodysPendingBatchUnderItsFence(Guard guard) throws Exception {
    SqlSessionTemplate sessions = sessions(ExecutorType.BATCH);
    Entries entries = sessions.getMapper(Entries.class);
    Runnable body = () -> guard.run(() -> entries.add("a"));
    inScope(
        body,
        () -> fail(guard, () -> entries.add("discarded")),
        () -> entries.add("b"),
        () -> afterTakeover(sessions::flushStatements));
    assertThat(checks.takeEntries()).containsExactly("a", "b");

    Runnable stale =
        () -> {
          entries.add("stale");
          moveFences();
        };
    inScope(
        () ->
            assertThatThrownBy(() -> guard.run(stale))
                .isInstanceOf(DataAccessException.class)
                .hasRootCauseInstanceOf(RejectedException.class),
        CallerConnectionTest::restoreFences,
        sessions::flushStatements);
    assertThat(checks.takeEntries()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void s3_rejectsAConnectionThatTheBodyReturns(Guard guard) {
    resizePool(2);
    DataSource database = replica.bean(DataSource.class);
    inScope(() -> {
      Connection returned = guard.call(() -> DataSourceUtils.getConnection(database));
      afterTakeover(() -> {
        assertThatThrownBy(
                () -> returned.createStatement().execute("INSERT INTO entry VALUES ('x')"))
            .isInstanceOf(IncumbentException.class);
        add("own");
      });
    });
    assertThat(checks.takeEntries()).containsExactly("own");
  }

  @ParameterizedTest
  @EnumSource
  void t1_aBodyReadsWhatTheLastOneWroteDespiteASecondLevelCache(ExecutorType type)
      throws Exception {
    SqlSessionTemplate sessions = sessions(type);
    sessions.getConfiguration().addMapper(CachedEntries.class);
    CachedEntries entries = sessions.getMapper(CachedEntries.class);
    assertThat(entries.count()).isZero();
    Runnable call = () -> Guard.CLUSTER_LOCK.run(() -> entries.add("n" + entries.count()));
    inScope(call, call, call);
    assertThat(checks.takeEntries()).containsExactly("n0", "n1", "n2");
  }

  @ParameterizedTest
  @EnumSource(names = {"SIMPLE", "REUSE"})
  void theCallerReadsAReturnedStreamOrCursor(ExecutorType type) throws Exception {
    resizePool(2);
    Entries entries = sessions(type).getMapper(Entries.class);
    add("a");
    inScope(() -> {
      Cursor<String> cursor = Guard.CLUSTER_LOCK.call(entries::open);
      cursor.forEach(it -> afterTakeover(() -> entries.add(it)));
    });
    Supplier<Stream<String>> query =
        () -> jdbc.queryForStream("SELECT what FROM entry", (row, _) -> row.getString(1));
    inScope(() -> {
      try (Stream<String> rows = Guard.CLUSTER_LOCK.call(query)) {
        rows.forEach(it -> afterTakeover(() -> add(it)));
      }
    });
    assertThat(checks.takeEntries()).hasSize(4);
  }

  @Test
  void aLaterBodyDoesNotCloseACursorThatIsBeingRead() throws Exception {
    resizePool(3);
    DataSource database = replica.bean(DataSource.class);
    Entries entries = sessions(ExecutorType.SIMPLE).getMapper(Entries.class);
    List.of("a", "b", "c").forEach(CallerConnectionTest::add);
    List<String> read = new ArrayList<>();
    inScope(() -> {
      for (String row : Guard.CLUSTER_LOCK.call(entries::open)) {
        read.add(row);
        Guard.CLUSTER_LOCK.run(() -> DataSourceUtils.getConnection(database));
      }
    });
    assertThat(read).containsExactlyInAnyOrder("a", "b", "c");
  }

  @Test
  void aLoopOfBodiesThatKeepTheirConnectionNeedsOnlyTwo() {
    resizePool(2);
    DataSource database = replica.bean(DataSource.class);
    inScope(() -> {
      for (int i = 0; i < 5; i++) {
        Guard.CLUSTER_LOCK.run(() -> DataSourceUtils.getConnection(database));
        assertThat(TransactionSynchronizationManager.getSynchronizations()).hasSize(1);
      }
    });
  }

  private static void inScope(Runnable... steps) {
    var scope = new TransactionTemplate(replica.bean(PlatformTransactionManager.class));
    scope.setPropagationBehavior(TransactionDefinition.PROPAGATION_SUPPORTS);
    scope.executeWithoutResult(_ -> List.of(steps).forEach(Runnable::run));
  }

  private static void fail(Guard guard, Runnable body) {
    Runnable failing =
        () -> {
          body.run();
          throw new ArithmeticException();
        };
    assertThatThrownBy(() -> guard.run(failing)).isInstanceOf(ArithmeticException.class);
  }

  /** Runs the code as if every lock and leadership had a successor. */
  private static void afterTakeover(Runnable code) {
    moveFences();
    try {
      code.run();
    } finally {
      restoreFences();
    }
  }

  /** To another cluster, because a stale token would end the leaderships that the tests share. */
  private static void moveFences() {
    outside.update("UPDATE incumbent_fence SET cluster_id = '_' || cluster_id WHERE token > 0");
  }

  private static void restoreFences() {
    outside.update("UPDATE incumbent_fence SET cluster_id = substr(cluster_id, 2) WHERE token > 0");
  }

  private static void add(String what) {
    jdbc.update("INSERT INTO entry VALUES (?)", what);
  }

  private static HikariDataSource pool() {
    return replica.bean(HikariDataSource.class);
  }

  private static void resizePool(int size) {
    pool().getHikariConfigMXBean().setMaximumPoolSize(size);
    pool().getHikariPoolMXBean().softEvictConnections();
  }

  private static SqlSessionTemplate sessions(ExecutorType type) throws Exception {
    SqlSessionFactoryBean factory = new SqlSessionFactoryBean();
    factory.setDataSource(replica.bean(DataSource.class));
    SqlSessionTemplate sessions = new SqlSessionTemplate(factory.getObject(), type);
    sessions.getConfiguration().addMapper(Entries.class);
    return sessions;
  }

  interface Entries {
    @Insert("INSERT INTO entry VALUES (#{what})")
    void add(String what);

    @Select("SELECT what FROM entry")
    Cursor<String> open();
  }

  @CacheNamespace
  interface CachedEntries {
    @Insert("INSERT INTO entry VALUES (#{what})")
    void add(String what);

    @Select("SELECT count(*) FROM entry")
    int count();
  }

  static class Claims {
    @Bean(defaultCandidate = false)
    DataSource claims(@Value("${spring.datasource.url}") String url) {
      return new DriverManagerDataSource(url);
    }
  }

  static class Guarded {
    @ClusterLock(name = "orders", waitFor = "1m")
    public <T> T locked(Supplier<T> body) {
      return body.get();
    }

    @LeaderOnly("job")
    public <T> T leading(Supplier<T> body) {
      return body.get();
    }

    @PerShard("tenants")
    public void sharded(Runnable body) {
      body.run();
    }
  }
}
