package dev.incumbent.lab.database;

import dev.incumbent.testing.MysqlServer;
import dev.incumbent.testing.ServerProgram;
import java.sql.SQLException;
import java.util.List;

/** Replication in MariaDB's syntax. */
final class Mariadb extends MysqlFamily {
  Mariadb(Disks disks, String... options) throws Exception {
    super(ServerProgram.MARIADBD, disks, options);
  }

  @Override
  List<String> replicationOptions(int serverId) {
    return List.of(
        "--gtid-domain-id=" + serverId,
        "--log-slave-updates",
        "--binlog-format=ROW",
        "--rpl-semi-sync-slave-enabled",
        "--rpl-semi-sync-master-wait-point=AFTER_SYNC",
        "--rpl-semi-sync-master-timeout=86400000");
  }

  @Override
  String changeSource(int port) {
    return ("CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = %d, MASTER_USER = '%s',"
            + " MASTER_PASSWORD = '%s', MASTER_USE_GTID = slave_pos")
        .formatted(port, MysqlServer.USER, MysqlServer.PASSWORD);
  }

  @Override
  void keepPosition(MysqlServer server) throws SQLException {
    execute(server, "SET GLOBAL gtid_slave_pos = @@gtid_binlog_pos");
  }

  @Override
  String sourceWord() {
    return "master";
  }

  @Override
  String writtenQuery() {
    return "SELECT @@gtid_binlog_pos";
  }

  @Override
  String receivedColumn() {
    return "Gtid_IO_Pos";
  }

  @Override
  String waitFunction() {
    return "MASTER_GTID_WAIT";
  }

  @Override
  List<String> evictionPrivileges() {
    return List.of("PROCESS, CONNECTION ADMIN ON *.*");
  }
}
