package dev.incumbent.coordinators.locks;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.FencedWriter;
import dev.incumbent.fence.jdbc.JdbcFence;
import dev.incumbent.locks.Locks;
import dev.incumbent.spi.ClientConfig;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A process that increments counters under locks: it reads a value, and later writes that value
 * plus one, with a ledger row in the same transaction. Each body does this twice: through the
 * fence, and without it as the control.
 *
 * <p>Takes the coordinator's URI, the database's URL, its own name, and whether the group is wide.
 * Reads {@code loop}, {@code resume}, or the name of a {@link Stall} from stdin. Prints {@code
 * ATTEMPT EVENT}.
 */
final class CounterProgram {
  static final int KEYS = 3;

  private static final Duration TTL = Duration.ofSeconds(3);
  private static final Duration WAIT = Duration.ofSeconds(30);
  private static final int THREADS = 2;

  /** Where a single increment of key 0 waits for {@code resume}. */
  enum Stall {
    NOWHERE,
    BEFORE_WRITE,
    /** The same, on a host whose clock stands still, so that only the database can object. */
    BEFORE_WRITE_WITH_STOPPED_CLOCK,
    BEFORE_COMMIT
  }

  private final String name;
  private final FencedDataSource database;
  private final Locks locks;
  private final AtomicLong attempts = new AtomicLong();
  private final Semaphore resumed = new Semaphore(0);

  private CounterProgram(String coordinator, String url, String name, boolean wide) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    pool.setConnectionTimeout(TTL.toMillis());
    pool.setInitializationFailTimeout(60_000); // A new JVM's first login can take longer.
    this.name = name;
    this.database = FencedDataSource.of(pool);
    ClientConfig config = ClientConfig.of(name).withTtl(TTL);
    // On one data source, a grant also claims the fence.
    Incumbent incumbent =
        coordinator.equals(url)
            ? Incumbent.connect(pool, config)
            : Incumbent.connect(coordinator, config);
    Locks.Builder builder = Locks.builder(incumbent, "counters").fencedBy(database.fence());
    this.locks = (wide ? builder.wide() : builder).build();
  }

  public static void main(String[] arguments) throws Exception {
    CounterProgram program =
        new CounterProgram(
            arguments[0], arguments[1], arguments[2], Boolean.parseBoolean(arguments[3]));
    new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().forEach(program::obey);
    System.exit(0);
  }

  private void obey(String command) {
    switch (command) {
      case "loop" -> {
        for (int i = 0; i < THREADS; i++) {
          new Thread(this::loop).start();
        }
      }
      case "resume" -> resumed.release();
      default -> new Thread(() -> once(Stall.valueOf(command))).start();
    }
  }

  private void loop() {
    while (true) {
      new Attempt(ThreadLocalRandom.current().nextInt(KEYS), Stall.NOWHERE).run();
    }
  }

  /**
   * Repeats an attempt that ends before it has stalled or committed, as a busy machine may cause.
   */
  private void once(Stall stall) {
    Attempt attempt;
    do {
      attempt = new Attempt(0, stall);
      attempt.run();
    } while (!attempt.isDecisive);
  }

  private final class Attempt {
    private final String id = name + "-" + attempts.incrementAndGet();
    private final int key;
    private final Stall stall;
    private boolean isDecisive;

    Attempt(int key, Stall stall) {
      this.key = key;
      this.stall = stall;
    }

    void run() {
      try {
        var _ = locks.call(key, WAIT, this::increment);
        report("returned");
      } catch (IncumbentException | SQLException | InterruptedException e) {
        report("threw " + e.getClass().getSimpleName());
      }
    }

    private String increment(Leadership lock) throws SQLException {
      long fenced = read("fenced");
      long control = read("control");
      stallAt(Stall.BEFORE_WRITE);
      stallAt(Stall.BEFORE_WRITE_WITH_STOPPED_CLOCK);
      // In autocommit mode, so that a paused process holds no row of the control.
      try (Connection connection = database.unfenced().getConnection()) {
        write(connection, "control", control + 1, lock);
      }
      commit(fenced + 1, lock);
      return id;
    }

    private void commit(long value, Leadership lock) throws SQLException {
      boolean isCommitting = false;
      try (Connection connection = connect()) {
        connection.setAutoCommit(false);
        if (stall == Stall.BEFORE_WRITE_WITH_STOPPED_CLOCK) {
          JdbcFence.of(database.unfenced(), locks.electionOf(key).value(), "database")
              .check(
                  connection,
                  new FencedWriter(lock.space(), lock.token(), lock.grant(), () -> TTL));
        }
        write(connection, "fenced", value, lock);
        stallAt(Stall.BEFORE_COMMIT);
        isCommitting = true;
        report("committing");
        connection.commit();
        report("committed");
        isDecisive = true;
      } catch (IncumbentException e) {
        report((e.code().surelyNotApplied() ? "rejected " : "unknown ") + e.code());
        throw e;
      } catch (SQLException e) {
        report((isCommitting ? "unknown " : "rejected ") + e.getSQLState());
        throw e;
      }
    }

    private Connection connect() throws SQLException {
      return (stall == Stall.BEFORE_WRITE_WITH_STOPPED_CLOCK ? database.unfenced() : database)
          .getConnection();
    }

    private long read(String series) throws SQLException {
      String query =
          "SELECT n FROM counter WHERE series = '%s' AND key = %d".formatted(series, key);
      try (Connection connection = database.getConnection();
          Statement statement = connection.createStatement();
          ResultSet rows = statement.executeQuery(query)) {
        rows.next();
        return rows.getLong(1);
      }
    }

    private void write(Connection connection, String series, long value, Leadership lock)
        throws SQLException {
      try (Statement statement = connection.createStatement()) {
        statement.executeUpdate(
            ("WITH written AS (UPDATE counter SET n = %d WHERE series = '%s' AND key = %d RETURNING *)"
                    + " INSERT INTO ledger SELECT series, key, n, '%s', %d FROM written")
                .formatted(value, series, key, id, lock.token().value()));
      }
    }

    private void stallAt(Stall place) {
      if (stall == place) {
        isDecisive = true;
        report("stalled");
        resumed.acquireUninterruptibly();
      }
    }

    private void report(String event) {
      System.out.println(id + " " + event);
    }
  }
}
