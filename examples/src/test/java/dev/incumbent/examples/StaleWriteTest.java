package dev.incumbent.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.FencedWriter;
import dev.incumbent.fence.jdbc.JdbcFence;
import dev.incumbent.fence.jdbc.SqlWork;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** End to end: a real election, a new leader, and a database that rejects the old one's write. */
final class StaleWriteTest {
  private static final ElectionName PAYMENTS = new ElectionName("payments");

  private final JdbcDataSource database = new JdbcDataSource();

  @Test
  void theDatabaseRejectsTheWriteOfAReplacedLeader(@TempDir Path directory) throws Exception {
    database.setURL("jdbc:h2:mem:payments;DB_CLOSE_DELAY=-1");
    JdbcFence fence = JdbcFence.of(database, "payments", "payments");
    fence.create();
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE TABLE payment (id IDENTITY, note VARCHAR(20))");
    }
    List<Integer> ports = Ports.free(2);
    NodeConfig config =
        NodeConfig.of("127.0.0.1:" + ports.get(0), directory)
            .raftPort(ports.get(1))
            .bootstrap(true)
            .build();

    try (Node node = Node.start(config);
        Incumbent anna = Incumbent.connect(node);
        Incumbent ben = Incumbent.connect(node)) {
      assertThat(node.awaitReady(Duration.ofMinutes(1))).isTrue();
      fence.createScope(new TokenSpace(node.cluster().orElseThrow(), PAYMENTS));
      CompletableFuture<FencedWriter> elected = new CompletableFuture<>();
      Candidacy annas = lead(anna, "anna", fence, elected);
      FencedWriter first = Await.answer(elected);
      fence.transaction(first, insert("anna"));

      CompletableFuture<FencedWriter> successor = new CompletableFuture<>();
      lead(ben, "ben", fence, successor);
      annas.close();
      FencedWriter second = Await.answer(successor);

      assertThat(second.token()).isGreaterThan(first.token());
      assertThatThrownBy(() -> fence.transaction(first, insert("anna, late")))
          .isInstanceOf(StaleTokenException.class);
      fence.transaction(second, insert("ben"));
    }
    assertThat(notes()).containsExactly("anna", "ben");
  }

  /**
   * Campaigns. The writer believes that its lease never ends, like a process that was paused just
   * before its write, so only the database can stop it.
   */
  private static Candidacy lead(
      Incumbent replica, String name, JdbcFence fence, CompletableFuture<FencedWriter> elected) {
    return replica.lead(
        PAYMENTS.value(),
        LeadOptions.defaults().candidate(name).fencedBy(fence),
        it -> {
          elected.complete(
              new FencedWriter(it.space(), it.token(), it.grant(), () -> Duration.ofMinutes(1)));
          var unused = it.stopSignal().await(Duration.ofMinutes(5));
        });
  }

  private static SqlWork<Integer> insert(String note) {
    return connection -> {
      try (PreparedStatement insert =
          connection.prepareStatement("INSERT INTO payment (note) VALUES (?)")) {
        insert.setString(1, note);
        return insert.executeUpdate();
      }
    };
  }

  private List<String> notes() throws SQLException {
    List<String> notes = new ArrayList<>();
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT note FROM payment ORDER BY id")) {
      while (rows.next()) {
        notes.add(rows.getString(1));
      }
    }
    return notes;
  }
}
