package dev.incumbent.coordinators.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.coordinators.run.ReleasedJar;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Freshness;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Watchdog;
import dev.incumbent.locks.Locks;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.io.File;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

/**
 * A waiter and an observer of the last release, beside a holder that omits notifications (K-14).
 */
@Tag("postgresql")
final class MixedQuietLocksTest {
  private static final Duration WAIT = Duration.ofMinutes(1);
  private static String released = "";

  private final List<String> printed = new CopyOnWriteArrayList<>();
  private final Watchdog watchdog = new Watchdog();
  @TempDir Path directory;
  private PostgresServer server;
  private Connection listener;
  private Incumbent incumbent;
  private Locks locks;
  private ChildProcess older;

  @BeforeAll
  static void buildRelease() throws Exception {
    var program = ObservingProgram.class.getProtectionDomain().getCodeSource().getLocation();
    released = ReleasedJar.path() + File.pathSeparator + Path.of(program.toURI());
  }

  @BeforeEach
  void start() throws Exception {
    server = PostgresServer.begin();
    listener = DriverManager.getConnection(server.url());
    execute("LISTEN incumbent_election");
    incumbent = Incumbent.connect(server.url(), ClientConfig.of("newer").withTtl(WAIT));
    locks = Locks.builder(incumbent, "orders").build();
  }

  @AfterEach
  void stop() throws Exception {
    if (older != null) {
      older.crash();
    }
    watchdog.close();
    incumbent.close();
    listener.close();
    server.destroy();
  }

  @Test
  void k14_olderObserverSeesAHoldThatSentNoNotification() throws Exception {
    startOlder("observe");
    Await.until(() -> printed.contains("observing"));

    long token = holdQuietly();

    Await.until(() -> printed.contains("ended " + token));
  }

  @Test
  void k14_releaseNotifiesAnOlderWaiter() throws Exception {
    holdQuietly();
    long token =
        locks.call(
            0,
            WAIT,
            lock -> {
              startOlder("lock");
              Await.until(() -> !view().queue().isEmpty());
              older.signal("STOP"); // Its own grant would notify too.
              takeNotifications();
              return lock.token().value();
            });
    Await.until(() -> view().holder().isEmpty());
    assertThat(takeNotifications()).isPositive();

    older.signal("CONT");

    Await.until(() -> printed.contains("acquired " + (token + 1)));
  }

  /** Returns the token. A busy machine can make a hold too long, so this repeats it. */
  private long holdQuietly() {
    long[] token = new long[1];
    Await.until(
        "a hold sends no notification",
        () -> {
          token[0] = locks.call(0, WAIT, lock -> lock.token().value());
          Await.until(() -> view().holder().isEmpty());
          return takeNotifications() == 0;
        });
    return token[0];
  }

  /** Notifications arrive in commit order, so all earlier ones precede this connection's own. */
  private int takeNotifications() throws SQLException {
    execute("NOTIFY incumbent_election, 'marker'");
    return listener.unwrap(PGConnection.class).getNotifications().length - 1;
  }

  private void execute(String sql) throws SQLException {
    try (Statement statement = listener.createStatement()) {
      statement.execute(sql);
    }
  }

  private ElectionView view() throws Exception {
    var read =
        incumbent.coordinator().elections().find(locks.electionOf(0), Freshness.LINEARIZABLE);
    return read.get().value().orElseThrow().view();
  }

  private void startOlder(String role) {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String main = ObservingProgram.class.getName();
    List<String> command =
        List.of(java, "-XX:TieredStopAtLevel=1", "-cp", released, main, server.url(), role);
    older =
        ChildProcess.start(
            role, command, Map.of(), directory.resolve("older.log"), watchdog, printed::add);
  }
}
