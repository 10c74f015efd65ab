package dev.incumbent.lab.bench.jobs;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Ports;
import dev.incumbent.hosts.Shell;
import dev.incumbent.lab.faults.machine.Postgres;
import dev.incumbent.lab.servers.MysqlCommands;
import dev.incumbent.lab.servers.Readiness;
import dev.incumbent.lab.servers.ServerBinaries;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A PostgreSQL or MariaDB server on the loopback address that counts its statements. */
public final class BenchDatabase {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String NAME = "postgres";

  private static final String MARIADB_LOAD =
      """
      SELECT variable_value FROM information_schema.global_status WHERE variable_name = 'Questions'
      UNION ALL SELECT count FROM information_schema.innodb_metrics WHERE name = 'trx_rw_commits'
      UNION ALL SELECT count FROM information_schema.innodb_metrics WHERE name = 'log_lsn_current'\
      """;

  private final ChildProcesses children;
  private final boolean isMariadb;
  private final int port = Ports.free();
  private final List<String> command;
  private final Map<ProcessHandle, Duration> cpuTimes = new HashMap<>();
  private ChildProcess server;

  public BenchDatabase(ChildProcesses children, Path directory) throws InterruptedException {
    this(children, directory, false);
  }

  /** MariaDB supports neither {@link #restart} nor {@link #count}. */
  BenchDatabase(ChildProcesses children, Path directory, boolean isMariadb)
      throws InterruptedException {
    this.children = children;
    this.isMariadb = isMariadb;
    if (isMariadb) {
      command = initializeMariadb(directory, port);
      server = start();
      return;
    }
    command = new ArrayList<>(Postgres.make(directory));
    command.addAll(Postgres.listeningOn("127.0.0.1", port));
    command.addAll(List.of("-c", "max_connections=400"));
    command.addAll(List.of("-c", "shared_preload_libraries=pg_stat_statements"));
    command.addAll(List.of("-c", "pg_stat_statements.track=all"));
    server = start();
    execute(NAME, "CREATE EXTENSION pg_stat_statements");
  }

  /** Initializes the data directory, and returns the server's command. */
  private static List<String> initializeMariadb(Path directory, int port) {
    Path program =
        ServerBinaries.find("mariadbd")
            .orElseThrow(() ->
                new IllegalStateException("the database did not start: mariadbd was not found"));
    MysqlCommands commands = new MysqlCommands(program, directory);
    Shell.run(commands.initialize());
    List<String> command = commands.server(port);
    command.add("--skip-grant-tables");
    command.add("--innodb-monitor-enable=trx_rw_commits,log_lsn_current");
    return command;
  }

  SqlDialect dialect() {
    return isMariadb ? SqlDialect.MARIADB : SqlDialect.POSTGRESQL;
  }

  private ChildProcess start() throws InterruptedException {
    ChildProcess started = children.start(command, NAME, _ -> {});
    if (Readiness.await(started::isAlive, () -> Readiness.acceptsJdbc(url(NAME)), TIMEOUT)) {
      return started;
    }
    throw new IllegalStateException("the database did not start: " + children.lastWords(NAME));
  }

  /** As {@code pg_ctl restart} does by default: open transactions are rolled back. */
  void restart() throws InterruptedException {
    restart(Duration.ZERO);
  }

  public void restart(Duration downtime) throws InterruptedException {
    server.signal("INT");
    if (!server.awaitEnd(TIMEOUT)) {
      throw new IllegalStateException("PostgreSQL did not stop: " + children.lastWords(NAME));
    }
    Thread.sleep(downtime.toMillis());
    server = start();
  }

  /** Rejects the command as bad input unless PostgreSQL is installed. */
  public static void requireInstalled() {
    Postgres.missing()
        .ifPresent(reason -> {
          throw CommandFailedException.badInput(reason);
        });
  }

  int port() {
    return port;
  }

  public String url(String database) {
    return url(database, port);
  }

  String url(String database, int port) {
    String name = database.equals(NAME) ? "" : database;
    return isMariadb
        ? "jdbc:mariadb://127.0.0.1:"
            + port
            + "/"
            + name
            + "?sslMode=disable&allowMultiQueries=true"
        : "jdbc:postgresql://127.0.0.1:" + port + "/" + database + "?user=" + Postgres.USER;
  }

  /** The statements of this database so far, and the commits and WAL of the whole server. */
  public DatabaseLoad load(String database) {
    if (isMariadb) {
      List<Double> counters = numbers(NAME, MARIADB_LOAD);
      return new DatabaseLoad(counters.get(0), counters.get(1), counters.get(2));
    }
    return new DatabaseLoad(
        count(database).statements(),
        number(NAME, DatabaseLoad.COMMITS),
        number(NAME, DatabaseLoad.WAL_BYTES));
  }

  /**
   * The server's CPU time so far. A connection that has closed counts up to the call before that.
   */
  public Duration cpuTime() {
    ProcessHandle.of(server.pid()).stream()
        .flatMap(it -> Stream.concat(Stream.of(it), it.descendants()))
        .forEach(it -> it.info().totalCpuDuration().ifPresent(time -> cpuTimes.put(it, time)));
    return cpuTimes.values().stream().reduce(Duration.ZERO, Duration::plus);
  }

  public void create(String database, String tables) {
    execute(NAME, "CREATE DATABASE " + database);
    execute(database, tables);
  }

  /** How many statements a database has run so far, and how many rows they wrote or locked. */
  record StatementCount(double statements, double writes) {}

  StatementCount count(String database) {
    String from =
        " FROM pg_stat_statements JOIN pg_database ON oid = dbid WHERE datname = '"
            + database
            + "'";
    return new StatementCount(
        number(NAME, "SELECT sum(calls)" + from),
        number(NAME, "SELECT sum(rows)" + from + " AND query ~* '\\m(insert|update|delete)\\M'"));
  }

  /** The first value of a query's result; 0 for NULL. */
  public double number(String database, String query) {
    return numbers(database, query).getFirst();
  }

  /** The first column of a query's result. */
  public List<Double> numbers(String database, String query) {
    try (Connection connection = DriverManager.getConnection(url(database));
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      List<Double> values = new ArrayList<>();
      while (rows.next()) {
        values.add(rows.getDouble(1));
      }
      return values;
    } catch (SQLException e) {
      throw new IllegalStateException(query + " failed: " + e.getMessage(), e);
    }
  }

  void execute(String database, String sql) {
    try (Connection connection = DriverManager.getConnection(url(database));
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    } catch (SQLException e) {
      throw new IllegalStateException(sql + " failed: " + e.getMessage(), e);
    }
  }
}
