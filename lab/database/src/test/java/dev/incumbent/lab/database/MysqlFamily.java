package dev.incumbent.lab.database;

import dev.incumbent.testing.Await;
import dev.incumbent.testing.MysqlServer;
import dev.incumbent.testing.ServerProgram;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * A MariaDB or MySQL primary with a read-only replica, which is semi-synchronous between faults.
 */
abstract class MysqlFamily extends Database {
  private static final int TABLE_FULL = 1114;

  private final ServerProgram program;
  private final List<String> options;
  private final Map<MysqlServer, Path> logs = new HashMap<>();
  private int lastServerId;
  private MysqlServer primary;
  private MysqlServer standby;
  private MysqlServer former;

  MysqlFamily(ServerProgram program, Disks disks, String... options) throws Exception {
    super(disks);
    this.program = program;
    this.options = List.of(options);
    primary = startServer();
    execute(Ledger.TABLE, QueueLedger.TABLE);
    createUser(VIEWER, "SELECT");
  }

  /** The options for replication by GTID, with a semi-synchronous timeout that never passes. */
  abstract List<String> replicationOptions(int serverId);

  /** The statement that names a replica's source. */
  abstract String changeSource(int port);

  /** The word for a source in the names of the semi-synchronous variables. */
  abstract String sourceWord();

  /** The query for the GTIDs that a source has written. */
  abstract String writtenQuery();

  /** The column of {@code SHOW REPLICA STATUS} with the GTIDs that a replica has received. */
  abstract String receivedColumn();

  /** The function that waits until a replica has applied the given GTIDs. */
  abstract String waitFunction();

  /** What a user needs to terminate a stale leader's session. */
  abstract List<String> evictionPrivileges();

  /** Makes a former primary replicate from the end of its own log. */
  void keepPosition(MysqlServer server) throws SQLException {}

  /** Each server logs what it replicates, so a new replica can replay the whole history. */
  private MysqlServer startServer() throws Exception {
    int id = ++lastServerId;
    List<String> all = new ArrayList<>(replicationOptions(id));
    all.addAll(
        List.of("--server-id=" + id, "--log-bin=binlog", "--relay-log=relay", "--sync-binlog=1"));
    Path log = disks.logDirectory().resolve("database-" + id + ".log");
    all.add("--log-error=" + log);
    all.addAll(options);
    MysqlServer server = disks.start(data -> MysqlServer.begin(program, data, all));
    logs.put(server, log);
    return server;
  }

  @Override
  MysqlServer primary() {
    return primary;
  }

  @Override
  String url(int port) {
    return primary.url(port, "elections");
  }

  @Override
  String sleepFunction() {
    return "sleep";
  }

  @Override
  List<String> runningStatements() throws SQLException {
    return query("SELECT info FROM information_schema.processlist WHERE info IS NOT NULL");
  }

  @Override
  void createUser(String name) throws SQLException {
    createUser(name, "ALL");
    for (String privileges : evictionPrivileges()) {
      execute("GRANT " + privileges + " TO " + name);
    }
  }

  private void createUser(String name, String privileges) throws SQLException {
    execute(
        "CREATE USER %s IDENTIFIED BY '%s'".formatted(name, PASSWORD),
        "GRANT %s ON elections.* TO %s".formatted(privileges, name));
  }

  @Override
  void createSchema(String name, String user) throws SQLException {
    execute("CREATE SCHEMA " + name, "GRANT ALL ON " + name + ".* TO " + user);
  }

  @Override
  void dropUser(String name) throws SQLException {
    execute("DROP USER " + name);
  }

  @Override
  void setReadOnly(boolean readOnly) throws SQLException {
    execute("SET GLOBAL read_only = " + readOnly);
  }

  @Override
  String lockStatement(String table) {
    return "LOCK TABLES " + table + " WRITE";
  }

  @Override
  List<String> dumpCommand() {
    return client("mariadb-dump", "--single-transaction");
  }

  @Override
  List<String> restoreCommand() {
    return client("mariadb", "--binary-mode");
  }

  private List<String> client(String program, String option) {
    return List.of(
        program,
        "--no-defaults",
        option,
        "--host=127.0.0.1",
        "--port=" + primary.port(),
        "--user=" + MysqlServer.USER,
        "--password=" + MysqlServer.PASSWORD,
        "elections");
  }

  @Override
  String bulkInsert() {
    return "INSERT INTO ledger (work) SELECT REPEAT('x', 1000) FROM seq_1_to_100000";
  }

  /**
   * InnoDB aborts the server if the rollback of the rejected write needs another page. That
   * explains only a lost connection, and only until the server has started again.
   */
  @Override
  boolean isDiskFull(SQLException failure) throws IOException {
    String log = Files.readString(logs.get(primary), StandardCharsets.ISO_8859_1);
    return failure.getErrorCode() == TABLE_FULL
        || (String.valueOf(failure.getSQLState()).startsWith("08")
            && log.lastIndexOf("[FATAL] InnoDB: Error (Out of disk space)")
                > log.lastIndexOf("ready for connections"));
  }

  @Override
  void crash() {
    primary.stop();
  }

  @Override
  void detachStandby() throws SQLException {
    setSynchronous(primary, false);
    execute(standby, "STOP REPLICA IO_THREAD");
  }

  @Override
  void failOver() throws Exception {
    execute(standby, "STOP REPLICA IO_THREAD");
    awaitApplied((String) row(standby, "SHOW REPLICA STATUS").get(receivedColumn()));
    execute(standby, "STOP REPLICA", "RESET REPLICA ALL", "SET GLOBAL read_only = OFF");
    former = primary;
    primary = standby;
    standby = null;
  }

  /** The old primary becomes a replica of the new one. */
  @Override
  void switchOver() throws Exception {
    awaitApplied(query(writtenQuery()).getFirst());
    failOver();
    setSynchronous(former, false);
    keepPosition(former);
    follow(former);
  }

  @Override
  void replicate() throws Exception {
    if (former != null) {
      former.stop();
      disks.remove(former);
      former = null;
    }
    if (standby == null) {
      standby = startServer();
      follow(standby);
    } else {
      // After a restart of the primary, the replica would wait before it reconnects.
      execute(standby, "STOP REPLICA", "START REPLICA");
    }
    execute(standby, "SET GLOBAL sync_binlog = 0, GLOBAL innodb_flush_log_at_trx_commit = 2");
    awaitApplied(query(writtenQuery()).getFirst());
    execute(standby, "SET GLOBAL sync_binlog = 1, GLOBAL innodb_flush_log_at_trx_commit = 1");
    setSynchronous(primary, true);
    // A semi-synchronous commit proves that the replica has received all earlier ones.
    execute("CREATE DATABASE IF NOT EXISTS nowhere");
  }

  private void follow(MysqlServer replica) throws SQLException {
    execute(replica, "SET GLOBAL read_only = ON", changeSource(primary.port()), "START REPLICA");
  }

  private void setSynchronous(MysqlServer source, boolean synchronous) throws SQLException {
    execute(
        source, "SET GLOBAL rpl_semi_sync_%s_enabled = %s".formatted(sourceWord(), synchronous));
  }

  /** Waits for as long as the replica advances, because a new one replays the whole history. */
  private void awaitApplied(String gtids) throws Exception {
    String wait = "SELECT %s('%s', 1) AS result".formatted(waitFunction(), gtids);
    Callable<Boolean> applied = () -> ((Number) row(standby, wait).get("result")).intValue() == 0;
    while (!applied.call()) {
      Map<String, Object> position = row(standby, writtenQuery());
      Await.until(
          "the replica advances from " + position + " to " + gtids,
          () -> applied.call() || !row(standby, writtenQuery()).equals(position));
    }
  }

  private static Map<String, Object> row(MysqlServer server, String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(server.url())) {
      return jdbc(connection).queryForMap(sql);
    }
  }

  static void execute(MysqlServer server, String... statements) throws SQLException {
    try (Connection connection = DriverManager.getConnection(server.url())) {
      for (String sql : statements) {
        execute(connection, sql);
      }
    }
  }

  @Override
  void close() throws Exception {
    Stream.of(primary, standby, former).filter(Objects::nonNull).forEach(MysqlServer::stop);
    disks.close();
  }
}
