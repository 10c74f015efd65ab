package dev.incumbent.lab.database;

import dev.incumbent.testing.MysqlServer;
import dev.incumbent.testing.ServerProgram;
import java.util.List;

/** Replication in MySQL's syntax. */
final class Mysql extends MysqlFamily {
  Mysql(Disks disks, String... options) throws Exception {
    super(ServerProgram.MYSQLD, disks, options);
  }

  @Override
  List<String> replicationOptions(int serverId) {
    return List.of(
        "--gtid-mode=ON",
        // These threads spin while they wait for each other.
        "--replica-parallel-workers=1",
        "--innodb-log-writer-threads=OFF",
        "--enforce-gtid-consistency",
        "--plugin-load-add=semisync_source.so",
        "--plugin-load-add=semisync_replica.so",
        "--rpl-semi-sync-replica-enabled",
        "--rpl-semi-sync-source-timeout=86400000");
  }

  @Override
  String changeSource(int port) {
    return ("CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = %d,"
            + " SOURCE_USER = '%s', SOURCE_PASSWORD = '%s', SOURCE_AUTO_POSITION = 1, SOURCE_SSL = 1")
        .formatted(port, MysqlServer.USER, MysqlServer.PASSWORD);
  }

  @Override
  String sourceWord() {
    return "source";
  }

  @Override
  String writtenQuery() {
    return "SELECT @@global.gtid_executed";
  }

  @Override
  String receivedColumn() {
    return "Retrieved_Gtid_Set";
  }

  @Override
  String waitFunction() {
    return "WAIT_FOR_EXECUTED_GTID_SET";
  }

  @Override
  List<String> evictionPrivileges() {
    return List.of("CONNECTION_ADMIN ON *.*", "SELECT ON performance_schema.*");
  }
}
