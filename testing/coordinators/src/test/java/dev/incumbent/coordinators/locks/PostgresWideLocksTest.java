package dev.incumbent.coordinators.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.coordinators.jdbc.JdbcProvider;
import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.TableProtection;
import dev.incumbent.locks.LockBody;
import dev.incumbent.locks.LockExpiredException;
import dev.incumbent.locks.LockTimeoutException;
import dev.incumbent.locks.Locks;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Counters;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

@Tag("postgresql")
final class PostgresWideLocksTest {
  private static final Duration WAIT = Duration.ofSeconds(60);
  private static final int KEY = 42;

  private final List<AutoCloseable> resources = new ArrayList<>();
  private PostgresServer server;

  @BeforeEach
  void start() throws Exception {
    server = PostgresServer.begin();
    resources.add(server::destroy);
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  private Incumbent connect(String url, int ttlSeconds) {
    var config =
        ClientConfig.of("replica" + resources.size()).withTtl(Duration.ofSeconds(ttlSeconds));
    Incumbent incumbent = Incumbent.connect(url, config);
    resources.add(0, incumbent);
    return incumbent;
  }

  private static void execute(String url, String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private static <T> T onAnotherThread(Callable<T> call) throws Exception {
    FutureTask<T> task = new FutureTask<>(call);
    new Thread(task).start();
    return task.get();
  }

  /** A version of the application, which takes the old lock, the new one, or both. */
  private final class Replica {
    final Incumbent incumbent = connect(server.url(), 30);
    final List<Locks> groups = new ArrayList<>();
    final FencedDataSource database;

    Replica(String... names) throws SQLException {
      PGSimpleDataSource source = new PGSimpleDataSource();
      source.setUrl(server.url());
      database = FencedDataSource.of(source);
      database.create();
      for (String name : names) {
        Locks.Builder builder = Locks.builder(incumbent, name).fencedBy(database.fence());
        groups.add((name.equals("new") ? builder.wide() : builder).build());
      }
    }

    long lock(Duration wait, LockBody<Long, Exception> body) throws Exception {
      LockBody<Long, Exception> inner =
          groups.size() == 1 ? body : _ -> groups.get(1).call(KEY, wait, body);
      return groups.get(0).call(KEY, wait, inner);
    }

    long write(Leadership lock) throws SQLException {
      try (Connection connection = database.getConnection();
          Statement statement = connection.createStatement()) {
        statement.execute("INSERT INTO payment DEFAULT VALUES");
      }
      return lock.token().value();
    }

    long assertExcludes(Replica other) throws Exception {
      return lock(
          WAIT,
          lock -> {
            assertThatThrownBy(() -> onAnotherThread(() -> other.lock(Duration.ZERO, other::write)))
                .hasCauseInstanceOf(LockTimeoutException.class);
            return write(lock);
          });
    }

    void assertCannotWrite() {
      assertThatThrownBy(() -> lock(WAIT, this::write))
          .isInstanceOfSatisfying(
              SQLException.class,
              e -> assertThat(e.getSQLState()).isEqualTo(TableProtection.OTHER_SCOPE));
    }
  }

  @Test
  @Tag("ci")
  void eachStepOfWideningExcludesTheNext() throws Exception {
    Replica before = new Replica("old");
    Replica during = new Replica("old", "new");
    Replica after = new Replica("new");
    execute(server.url(), "CREATE TABLE payment (id serial)");
    execute(server.url(), TableProtection.of("payment").locks("old").sql());
    during.assertCannotWrite();

    execute(server.url(), TableProtection.of("payment").locks("old").locks("new").sql());
    before.assertExcludes(during);
    during.assertExcludes(before);
    during.assertExcludes(after);
    after.assertExcludes(during);
    // Without the middle step, both hold the key.
    before.lock(WAIT, _ -> onAnotherThread(() -> after.lock(WAIT, after::write)));

    execute(server.url(), TableProtection.of("payment").locks("new").sql());
    before.assertCannotWrite();
    after.lock(WAIT, after::write);
  }

  /** The grant's statement makes the claim, and a turn of the protocol takes its receipt. */
  @Test
  void c2_aClaimThatTheGrantMadeIsCountedOutsideTheProtocol() throws Exception {
    List<String> counting = new CopyOnWriteArrayList<>();
    Counters counters =
        new Counters() {
          @Override
          public void add(String name, long amount) {
            if (name.equals("claims.made")) {
              counting.add(Thread.currentThread().getName());
            }
          }

          @Override
          public void set(String name, long value) {}
        };
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(server.url());
    FencedDataSource database = FencedDataSource.builder(source).counters(counters).build();
    database.create();
    resources.addFirst(database.reserveClaimConnections());
    Incumbent incumbent = Incumbent.with(JdbcProvider.connect(source, ClientConfig.of("a")));
    resources.addFirst(incumbent);
    Locks locks = Locks.builder(incumbent, "new").wide().fencedBy(database.fence()).build();
    int[] calls = {0};

    Await.until(() -> {
      locks.call(++calls[0], WAIT, Leadership::token);
      return counting.contains("incumbent-callback");
    });

    Await.until(() -> counting.size() == calls[0]);
    assertThat(counting).allMatch(it -> it.equals("incumbent-callback") || it.endsWith("#lock"));
  }

  /** The holder cannot reach the promoted standby, which lacks its grant. */
  @Test
  void s2_aFirstAcquisitionWaitsForALeaseThatAFailoverLost() throws Exception {
    Locks holder = Locks.builder(connect(server.url(), 10), "new").wide().build();
    holder.call(1, WAIT, Leadership::token);
    PostgresServer standby = server.lagging();
    resources.add(standby::destroy);
    String both =
        "jdbc:postgresql://127.0.0.1:%d,127.0.0.1:%d/postgres?user=postgres&targetServerType=primary&hostRecheckSeconds=0"
            .formatted(server.port(), standby.port());
    Locks other = Locks.builder(connect(both, 10), "new").wide().build();
    other.call(2, WAIT, Leadership::token);

    CompletableFuture<Duration> overlap = new CompletableFuture<>();
    LockBody<Boolean, Exception> failOver =
        held -> {
          server.stop();
          return onAnotherThread(
              () -> other.call(KEY, WAIT, _ -> overlap.complete(held.remaining())));
        };
    assertThatThrownBy(() -> holder.call(KEY, WAIT, failOver))
        .isInstanceOf(LockExpiredException.class);
    assertThat(overlap).isCompletedWithValue(Duration.ZERO);
  }
}
