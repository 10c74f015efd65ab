package dev.incumbent.coordinators.locks;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.coordinators.jdbc.JdbcProvider;
import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.locks.Locks;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.postgresql.ds.PGSimpleDataSource;

/** A server for each test, and replicas whose elections and fence share a data source. */
abstract class JointClaimFixture {
  static final Duration WAIT = Duration.ofMinutes(1);
  static final String WAITERS = " FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
  static final String HELD = "SELECT FROM incumbent_election WHERE holder <> ''";

  /** A claim is joint if its transaction has also written an election. */
  private static final String LOG_WRITES =
      """
      CREATE TABLE entry (token bigint);
      CREATE TABLE written (election text, id xid);
      GRANT ALL ON written TO PUBLIC;
      CREATE FUNCTION log() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        INSERT INTO public.written SELECT NEW.election, pg_current_xact_id()::xid; RETURN NULL; END $$;
      CREATE TRIGGER log AFTER INSERT OR UPDATE ON incumbent_election
        FOR EACH ROW EXECUTE FUNCTION log()\
      """;

  private final List<AutoCloseable> resources = new ArrayList<>();
  final PGSimpleDataSource admin = new PGSimpleDataSource();
  PostgresServer server;

  @BeforeEach
  final void startServer() throws Exception {
    server = PostgresServer.begin(List.of("client_min_messages=error"));
    closeLater(server::destroy);
    admin.setUrl(server.url());
    FencedDataSource.of(admin).create();
    for (String ddl : new JdbcProvider().schema(URI.create(server.url()))) {
      sql(ddl);
    }
    sql(LOG_WRITES);
  }

  @AfterEach
  final void stop() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  final void closeLater(AutoCloseable resource) {
    resources.add(0, resource);
  }

  final HikariDataSource pool(String url) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    pool.setMinimumIdle(0);
    closeLater(pool);
    return pool;
  }

  /** Starts a replica, and locks key 0 until its grants claim the fence. */
  final Replica joined(DataSource source) {
    Replica replica = new Replica(source, WAIT);
    replica.awaitJoint();
    return replica;
  }

  final Replica joined() {
    return joined(pool(server.url()));
  }

  /** Returns whether it has returned a row. */
  final boolean sql(String sql) throws SQLException {
    return sql(admin, sql);
  }

  static boolean sql(DataSource source, String sql) throws SQLException {
    try (Connection connection = source.getConnection();
        Statement statement = connection.createStatement()) {
      return statement.execute(sql) && statement.getResultSet().next();
    }
  }

  /** Runs it in a transaction that stays open. */
  final Connection begin(String sql) throws SQLException {
    Connection connection = admin.getConnection();
    closeLater(connection);
    connection.setAutoCommit(false);
    connection.createStatement().execute(sql);
    return connection;
  }

  final boolean isJoint(Object election) throws SQLException {
    return sql(
        "SELECT FROM incumbent_fence f JOIN written ON id = f.xmin WHERE scope = '%s'"
            .formatted(election));
  }

  static String claimOf(Leadership lock, String schema) {
    return "SELECT FROM %s.incumbent_fence WHERE grant_id = '%s'".formatted(schema, lock.grant());
  }

  static <T> FutureTask<T> async(Callable<T> call) {
    FutureTask<T> task = new FutureTask<>(call);
    new Thread(task).start();
    return task;
  }

  final void requireStandby(String name) throws SQLException {
    sql("ALTER SYSTEM SET synchronous_standby_names = '" + name + "'");
    sql("SELECT pg_reload_conf()");
    Await.until(
        () -> sql("SELECT WHERE current_setting('synchronous_standby_names') = '" + name + "'"));
    // The checkpointer publishes the setting.
    sql("CHECKPOINT");
  }

  @SuppressWarnings("serial") // It is never serialized.
  static final class Router extends PGSimpleDataSource {
    volatile DataSource target;
    volatile String setup = "";

    Router(DataSource target) {
      this.target = target;
    }

    @Override
    public Connection getConnection() throws SQLException {
      Connection connection = target.getConnection();
      connection.createStatement().execute(setup);
      return connection;
    }
  }

  final class Replica {
    final FencedDataSource database;
    final Incumbent incumbent;
    final Locks locks;

    Replica(DataSource source, Duration ttl) {
      database = FencedDataSource.of(source);
      incumbent = Incumbent.connect(source, ClientConfig.of("r" + resources.size()).withTtl(ttl));
      closeLater(incumbent);
      locks = Locks.builder(incumbent, "orders").wide().fencedBy(database.fence()).build();
    }

    /** Writes under the lock, and returns its token. */
    long write(int key) throws Exception {
      return locks.call(
          key,
          WAIT,
          lock -> {
            sql(database, "INSERT INTO public.entry VALUES (" + lock.token() + ")");
            return lock.token().value();
          });
    }

    boolean writesJointly(int key) throws Exception {
      write(key);
      return isJoint(locks.electionOf(key));
    }

    /** Repeats, because a busy machine can exceed the timeout of a joint claim. */
    void awaitJoint() {
      Await.until("a grant claims the fence", () -> writesJointly(0));
      Await.until(() -> !sql("SELECT FROM incumbent_election WHERE holder <> ''"));
    }
  }
}
