package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.managed.BasicManagedDataSource;
import org.apache.geronimo.transaction.manager.TransactionManagerImpl;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** L-7. The new primary is a restart of the old one, so only its start time differs. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class VanishedPrimaryContract {
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<HikariDataSource> pools = new ArrayList<>();
  private final CountDownLatch replaced = new CountDownLatch(1);
  private final Map<String, Future<?>> calls = new LinkedHashMap<>();
  private StoreServer server;
  private TcpProxy address;

  abstract StoreServer startServer() throws Exception;

  /** The ways to reach one server. */
  List<String> urls(String url) {
    return List.of(url);
  }

  /** Both drivers, each also with a list of hosts. */
  static List<String> mysqlUrls(String url) {
    String single = url.substring(url.indexOf("//")).replaceFirst("sslMode=\\w+&", "");
    String several = single.replaceFirst("//([^/]+)", "//$1,$1");
    return List.of(
        "jdbc:mysql:" + single,
        "jdbc:mysql:" + several + "&failOverReadOnly=false",
        "jdbc:mariadb:" + single + "&sslMode=disable&allowPublicKeyRetrieval=true",
        "jdbc:mariadb:sequential:" + several + "&sslMode=disable&allowPublicKeyRetrieval=true");
  }

  @BeforeAll
  void start() throws Exception {
    server = startServer();
    address = new TcpProxy(server.port());
  }

  @AfterAll
  void stop() throws Exception {
    address.close();
    pools.forEach(HikariDataSource::close);
    threads.shutdownNow();
    server.stop();
  }

  @Test
  void freesEveryCallOnTheOldPrimaryAndLetsTheLeaderContinue() throws Exception {
    List<FencedDataSource> sources = new ArrayList<>();
    for (String url : urls(server.url(address.port()))) {
      // The calls take all connections of this pool.
      for (DataSource source : List.of(new DriverManagerDataSource(url), pool(url, 5))) {
        FencedDataSource fenced = claimed(source);
        sources.add(fenced);
        prepareCalls(fenced, source.getClass().getSimpleName() + " " + url);
      }
    }
    // One by one, the pool would take longer to discard these than a caller waits.
    HikariDataSource idle = pool(server.url(address.port()), 30);
    FencedDataSource large = claimed(idle);
    Await.until(() -> idle.getHikariPoolMXBean().getIdleConnections() == 30);

    address.strandConnections();
    server.stop();
    server.start();
    replaced.countDown();

    Await.until("a pool of dead connections works again", () -> works(large));
    for (Map.Entry<String, Future<?>> call : calls.entrySet()) {
      Await.until(call.getKey() + " has returned", call.getValue()::isDone);
      if (call.getKey().startsWith("statement")) {
        assertThatThrownBy(call.getValue()::get).hasCauseInstanceOf(SQLException.class);
      } else if (call.getKey().startsWith("commit") && call.getKey().contains("postgresql")) {
        // Elsewhere a check precedes the commit, which is then never sent.
        assertThatThrownBy(call.getValue()::get).hasCauseInstanceOf(OutcomeUnknownException.class);
      }
    }
    for (FencedDataSource source : sources) {
      Await.until(source + " works again", () -> works(source));
    }
  }

  /** The pool enlists the connection while the fence still watches its last transaction. */
  @Test
  void freesTheNextJtaTransactionOfAKeptConnection() throws Exception {
    TransactionManagerImpl manager = new TransactionManagerImpl();
    try (BasicManagedDataSource pool = new BasicManagedDataSource()) {
      pool.setTransactionManager(manager);
      pool.setUrl(server.url(address.port()));
      FencedDataSource source = FencedDataSource.builder(pool).claimsThrough(direct()).build();
      claimed(direct());
      source.fence().claim(Scene.claim(5));
      CountDownLatch stranded = new CountDownLatch(1);
      Callable<Boolean> work =
          () -> {
            try (Connection connection = source.getConnection()) {
              manager.begin();
              execute(connection, "SELECT 1");
              manager.commit();
              address.strandConnections();
              stranded.countDown();
              manager.begin();
              return execute(connection, "SELECT 1");
            } finally {
              manager.suspend();
            }
          };
      Future<?> call = threads.submit(() -> lead(Scene.writer(5), work));
      Await.until(stranded);

      server.stop();
      server.start();

      Await.until("the call has returned", call::isDone);
      assertThatThrownBy(call::get).hasCauseInstanceOf(SQLException.class);
    }
  }

  private void prepareCalls(FencedDataSource source, String name) throws Exception {
    prepare("statement " + name, begin(source, Scene.writer(5)), it -> execute(it, "SELECT 1"));
    prepare(
        "commit " + name,
        begin(source, Scene.writer(5)),
        it -> {
          it.commit();
          return true;
        });
    prepare(
        "first use " + name,
        lead(Scene.writer(5), source::getConnection),
        it -> execute(it, "SELECT 1"));
    Connection unfenced = source.getConnection();
    Callable<Boolean> query = () -> execute(unfenced, "SELECT 1");
    FencedDataSource.withoutFence(query);
    prepare("unfenced " + name, unfenced, _ -> FencedDataSource.withoutFence(query));
    CountDownLatch open = new CountDownLatch(1);
    SqlWork<Boolean> work =
        it -> {
          open.countDown();
          Await.until(() -> replaced.getCount() == 0);
          return execute(it, "SELECT 1");
        };
    JdbcFence fence = JdbcFence.of(source, Scene.SPACE.election().value(), "ledger");
    calls.put(
        "statement of JdbcFence " + name,
        threads.submit(() -> fence.transaction(Scene.writer(5), work)));
    Await.until(open);
  }

  private interface Use {
    boolean of(Connection connection) throws Exception;
  }

  private void prepare(String name, Connection connection, Use use) {
    Callable<Boolean> call =
        () -> {
          replaced.await();
          try (connection) {
            return use.of(connection);
          }
        };
    calls.put(name, threads.submit(call));
  }

  @Test
  void keepsAHealthyStatementWhetherProbesFailOrNotButAbortsOneThatIsAbandoned() throws Exception {
    AtomicInteger probes = new AtomicInteger(Integer.MIN_VALUE);
    FencedDataSource source =
        claimed(
            new DataSourceAround(direct()) {
              @Override
              Connection changed(Connection connection) throws SQLException {
                if (Thread.currentThread().getName().startsWith("incumbent-")
                    && probes.incrementAndGet() == 1) {
                  connection.close();
                }
                return connection;
              }
            });
    AtomicReference<Duration> lease = new AtomicReference<>(Scene.PLENTY);
    FencedWriter valid = Scene.writer(5);
    FencedWriter ending = new FencedWriter(valid.space(), valid.token(), valid.grant(), lease::get);
    try (Connection healthy = begin(source, valid);
        Connection abandoned = begin(source, ending);
        Connection blocker = direct().getConnection()) {
      execute(blocker, "CREATE TABLE gate (id INT PRIMARY KEY)");
      execute(blocker, "INSERT INTO gate VALUES (1), (2)");
      blocker.setAutoCommit(false);
      execute(blocker, "SELECT * FROM gate FOR UPDATE");
      probes.set(0);
      lease.set(Duration.ZERO);
      Future<?> kept = threads.submit(() -> execute(healthy, "DELETE FROM gate WHERE id = 1"));

      assertThatThrownBy(() -> execute(abandoned, "DELETE FROM gate WHERE id = 2"))
          .isInstanceOfSatisfying(
              SQLException.class, e -> assertThat(e.getSQLState()).startsWith("08"));
      assertThat(Thread.interrupted()).isFalse();
      Await.until("a probe has failed, and one has been answered", () -> probes.get() >= 3);
      blocker.rollback();
      kept.get();
      healthy.commit();
    }
  }

  private DataSource direct() {
    return new DriverManagerDataSource(server.url());
  }

  private HikariDataSource pool(String url, int size) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    pool.setMaximumPoolSize(size);
    pools.add(pool);
    return pool;
  }

  private static FencedDataSource claimed(DataSource source) throws Exception {
    FencedDataSource fenced = FencedDataSource.of(source);
    if (!works(fenced)) {
      fenced.create();
      fenced.fence().claim(Scene.claim(5));
    }
    return fenced;
  }

  private static boolean works(FencedDataSource source) throws Exception {
    try (Connection connection = lead(Scene.writer(5), source::getConnection)) {
      return execute(connection, "SELECT 1");
    } catch (SQLException | RejectedException _) {
      return false;
    }
  }

  private static Connection begin(FencedDataSource source, FencedWriter writer) throws Exception {
    Connection connection = lead(writer, source::getConnection);
    connection.setAutoCommit(false);
    execute(connection, "SELECT 1");
    return connection;
  }

  private static <T> T lead(FencedWriter writer, Callable<T> work) throws Exception {
    return CurrentLeadership.call(new TestLeadership(writer), work);
  }

  private static boolean execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      return statement.execute(sql);
    }
  }
}
