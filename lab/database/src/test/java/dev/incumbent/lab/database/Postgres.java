package dev.incumbent.lab.database;

import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import dev.incumbent.testing.ServerProgram;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** A PostgreSQL primary with a streaming standby, which is synchronous between faults. */
final class Postgres extends Database {
  /** The prefix of the cells' schemas, whose tables Incumbent then ignores in the other cells. */
  static final String TEMPORARY = "incumbent_test_";

  private PostgresServer primary;
  private PostgresServer standby;
  private PostgresServer former;

  /** Each setting has the form {@code name=value}. */
  Postgres(Disks disks, String... settings) throws Exception {
    super(disks);
    List<String> all = new ArrayList<>(List.of("synchronous_commit=on", "max_connections=80"));
    all.addAll(List.of("logging_collector=on", "log_directory=" + disks.logDirectory()));
    all.addAll(List.of(settings));
    primary = disks.start(data -> PostgresServer.begin(data, all));
    execute(
        "CREATE ROLE shop IN ROLE pg_signal_backend",
        "CREATE ROLE " + VIEWER + " LOGIN IN ROLE pg_read_all_data",
        "GRANT ALL ON SCHEMA public TO shop",
        "SET ROLE shop",
        Ledger.TABLE,
        QueueLedger.TABLE);
  }

  @Override
  PostgresServer primary() {
    return primary;
  }

  PostgresServer standby() {
    return standby;
  }

  @Override
  String url(int port) {
    return "jdbc:postgresql://127.0.0.1:" + port + "/postgres";
  }

  @Override
  String sleepFunction() {
    return "pg_sleep";
  }

  @Override
  List<String> runningStatements() throws SQLException {
    return query("SELECT query FROM pg_stat_activity WHERE state = 'active'");
  }

  @Override
  void createUser(String name) throws SQLException {
    execute("CREATE ROLE " + name + " LOGIN IN ROLE shop");
  }

  @Override
  void createSchema(String name, String user) throws SQLException {
    execute("CREATE SCHEMA " + TEMPORARY + name + " AUTHORIZATION " + user);
  }

  @Override
  void dropUser(String name) throws SQLException {
    execute("DROP ROLE " + name);
  }

  @Override
  void shareTables(String owner) throws SQLException {
    // One at a time: REASSIGN OWNED would deadlock with the application.
    for (String table :
        query("SELECT tablename FROM pg_tables WHERE tableowner = '" + owner + "'")) {
      execute("ALTER TABLE " + table + " OWNER TO shop");
    }
  }

  @Override
  void setReadOnly(boolean readOnly) throws SQLException {
    set("default_transaction_read_only", readOnly ? "on" : "off");
  }

  void setSynchronous(boolean synchronous) throws SQLException {
    set("synchronous_standby_names", synchronous ? "*" : "");
    List<String> expected = List.of(synchronous ? "sync" : "async");
    String state = "SELECT sync_state FROM pg_stat_replication WHERE state = 'streaming'";
    Await.until("the standby is " + expected, () -> query(state).equals(expected));
    // A synchronous commit proves that the standby has all earlier ones.
    execute("COMMENT ON ROLE shop IS 'replicated'");
  }

  private void set(String name, String value) throws SQLException {
    execute("ALTER SYSTEM SET " + name + " = '" + value + "'", "SELECT pg_reload_conf()");
  }

  @Override
  String lockStatement(String table) {
    return "LOCK TABLE " + table;
  }

  @Override
  List<String> dumpCommand() {
    return client("pg_dump", "--clean");
  }

  @Override
  List<String> restoreCommand() {
    return client("psql", "-XvON_ERROR_STOP=1");
  }

  private List<String> client(String program, String option) {
    return List.of(
        ServerProgram.INITDB.path().resolveSibling(program).toString(),
        option,
        "postgresql://postgres@127.0.0.1:" + primary.port() + "/postgres");
  }

  @Override
  void crash() throws Exception {
    primary.destroy();
  }

  @Override
  void detachStandby() throws Exception {
    setSynchronous(false);
    standby.stop();
  }

  @Override
  void wakeStandby() throws Exception {
    standby.start();
  }

  @Override
  String bulkInsert() {
    return "INSERT INTO ledger (token) SELECT generate_series(1, 1000000)";
  }

  /** The server panics and closes all connections if the write needs a new WAL segment. */
  @Override
  boolean isDiskFull(SQLException failure) {
    return "53100".equals(failure.getSQLState()) || "08006".equals(failure.getSQLState());
  }

  @Override
  void failOver() throws SQLException {
    former = primary;
    primary = standby;
    standby = null;
    execute("SELECT pg_promote()");
  }

  void destroyFormerPrimary() throws Exception {
    if (former != null) {
      former.destroy();
      disks.remove(former);
      former = null;
    }
  }

  @Override
  void replicate() throws Exception {
    destroyFormerPrimary();
    if (standby == null) {
      standby = disks.start(primary::standbyFromBackup);
      setSynchronous(true);
    }
  }

  @Override
  void close() throws Exception {
    destroyFormerPrimary();
    primary.destroy();
    if (standby != null) {
      standby.destroy();
    }
    disks.close();
  }
}
