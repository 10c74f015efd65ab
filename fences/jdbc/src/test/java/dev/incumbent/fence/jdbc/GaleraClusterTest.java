package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.RejectedException;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.MysqlServer;
import dev.incumbent.testing.ServerProgram;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * S-3 on a real Galera node. It imitates Percona XtraDB Cluster if its global {@code wsrep_on} is
 * hidden. The second member is an arbitrator, which needs no state transfer.
 */
@Tag("mariadb")
final class GaleraClusterTest {
  @TempDir Path directory;
  private final int groupPort = Ports.free();
  private MysqlServer server;
  private DataSource galera;
  private Process member;

  @BeforeEach
  void startLoneNode() throws Exception {
    server = MysqlServer.mariadb();
    server.restartWith(
        "--wsrep-on=ON",
        "--wsrep-provider=/usr/lib/galera/libgalera_smm.so",
        "--wsrep-cluster-name=test",
        "--wsrep-cluster-address=gcomm://",
        "--wsrep-node-address=127.0.0.1:" + groupPort,
        "--wsrep-provider-options=gcache.size=16M;gmcast.listen_addr=tcp://127.0.0.1:" + groupPort,
        "--binlog-format=ROW");
    galera =
        new Database.Address(
                server.url(server.port(), "elections"), MysqlServer.USER, MysqlServer.PASSWORD)
            .dataSource();
    Await.until("the node accepts statements", () -> status("wsrep_ready").equals("ON"));
  }

  @AfterEach
  void stop() {
    if (member != null) {
      member.destroyForcibly().onExit().join();
    }
    server.stop();
  }

  @Test
  void acceptsAPerconaNodeOnlyWhileItIsAlone() throws Exception {
    assertRejected(JdbcFence.of(galera, "orders", "ledger"));
    JdbcFence percona = JdbcFence.of(hidingWsrepOn(), "orders", "ledger");
    percona.create();
    percona.createScope(Scene.SPACE);
    percona.claim(Scene.claim(5));

    addMember();

    assertRejected(percona);
    assertRejected(JdbcFence.of(hidingWsrepOn(), "orders", "ledger"));
    assertThat(percona.findRecord().orElseThrow().token()).isEqualTo(5);
  }

  private static void assertRejected(JdbcFence fence) {
    assertThatThrownBy(() -> fence.claim(Scene.claim(6)))
        .isInstanceOf(RejectedException.class)
        .hasMessageContainingAll("multi-primary cluster", "Use a cluster with a single primary");
  }

  private void addMember() throws Exception {
    member =
        new ProcessBuilder(
                ServerProgram.GARBD.path().toString(),
                "--group=test",
                "--address=gcomm://127.0.0.1:" + groupPort,
                "--options=gmcast.listen_addr=tcp://127.0.0.1:" + Ports.free())
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("garbd.log").toFile())
            .start();
    Await.until("the cluster has two members", () -> status("wsrep_cluster_size").equals("2"));
  }

  private String status(String name) throws SQLException {
    try (Connection connection = galera.getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SHOW STATUS LIKE '" + name + "'")) {
      rows.next();
      return rows.getString(2);
    }
  }

  private DataSource hidingWsrepOn() {
    return new DataSourceAround(galera) {
      @Override
      Connection changed(Connection connection) {
        return ConnectionAround.replacing(
            "createStatement", connection, it -> hidingWsrepOn(it.createStatement()));
      }
    };
  }

  private static Object hidingWsrepOn(Statement statement) {
    return Proxy.newProxyInstance(
        GaleraClusterTest.class.getClassLoader(),
        new Class<?>[] {Statement.class},
        (_, method, arguments) -> {
          if (arguments != null && arguments[0] instanceof String sql) {
            arguments[0] = sql.replace("'wsrep_on'", "'no_such_variable'");
          }
          try {
            return method.invoke(statement, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        });
  }
}
