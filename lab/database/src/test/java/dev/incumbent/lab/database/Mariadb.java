package dev.incumbent.lab.database;

import dev.incumbent.testing.MysqlServer;
import java.sql.SQLException;
import java.util.List;

/** One MariaDB server. It fails over as with replicated storage: a new process gets its disk. */
final class Mariadb extends Database {
  private final MysqlServer server = MysqlServer.mariadb();

  Mariadb() throws Exception {
    execute(Ledger.TABLE, grant("SELECT", VIEWER));
  }

  private static String grant(String privileges, String user) {
    return "GRANT %s ON elections.* TO %s IDENTIFIED BY '%s'".formatted(privileges, user, PASSWORD);
  }

  @Override
  MysqlServer primary() {
    return server;
  }

  @Override
  String url(int port) {
    return server.url(port, "elections");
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
    execute(grant("ALL", name), "GRANT PROCESS, CONNECTION ADMIN ON *.* TO " + name);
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
        "--port=" + server.port(),
        "--user=" + MysqlServer.USER,
        "--password=" + MysqlServer.PASSWORD,
        "elections");
  }

  @Override
  void crash() {
    server.stop();
  }

  @Override
  void failOver() throws Exception {
    server.start();
  }

  @Override
  void close() {
    server.stop();
  }
}
