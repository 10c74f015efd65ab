package dev.incumbent.cli.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import dev.incumbent.Incumbent;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.JdbcFence;
import dev.incumbent.locks.Locks;
import dev.incumbent.testing.PostgresServer;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.PGConnection;

/** S-14, J-5: a released version's protected table, cancellation and skip remain in force. */
@Tag("postgresql")
@Tag("ci")
@ParameterizedClass
@EnumSource(value = Released.class, from = "V0_4")
final class ReleasedControlsTest {
  private static final Pattern COPY = Pattern.compile("(?ms)^(COPY .*? stdin);\n(.*?)^\\\\\\.$");
  private static final String INSERT = "INSERT INTO shipment VALUES (2)";

  private static PostgresServer server;

  @Parameter Released release;

  @BeforeParameterizedClassInvocation
  static void restoreDump(Released release) throws Exception {
    server = PostgresServer.begin();
    String dump = release.text("postgres.sql");
    try (Connection connection = DriverManager.getConnection(server.url())) {
      int from = 0;
      for (Matcher copy = COPY.matcher(dump); copy.find(); from = copy.end()) {
        update(connection, dump.substring(from, copy.start()));
        connection
            .unwrap(PGConnection.class)
            .getCopyAPI()
            .copyIn(copy.group(1), new StringReader(copy.group(2)));
      }
      update(connection, dump.substring(from));
    }
  }

  @AfterParameterizedClassInvocation
  static void stop() throws Exception {
    server.stop();
  }

  @Test
  void onlyTheLeaderWritesTheProtectedTable() throws Exception {
    JdbcFence fence = JdbcFence.of(ReleaseWriter.source(server.url()), "ship", "ship");
    try (Coordinator coordinator = Released.connect(server.url());
        Connection other = DriverManager.getConnection(server.url())) {
      Leadership leadership = Released.lead(coordinator, "ship", fence);

      int inserted = fence.transaction(leadership, connection -> update(connection, INSERT));

      assertThat(inserted).isOne();
      assertThatThrownBy(() -> update(other, INSERT)).hasMessageContaining("incumbent_protect");
    }
  }

  /** A release's own script finds its function unchanged, and so never disturbs a lock group. */
  @Test
  void aTableOfALockGroupLeavesTheReleasedFunctionAlone() throws Exception {
    FencedDataSource database = FencedDataSource.of(ReleaseWriter.source(server.url()));
    database.create();
    try (Coordinator coordinator = Released.connect(server.url());
        Connection other = DriverManager.getConnection(server.url())) {
      update(
          other,
          "CREATE TABLE invoice (id int); CREATE TABLE old AS SELECT prosrc FROM pg_proc WHERE proname = 'incumbent_protect'");
      CommandLineRun protect =
          CommandLineRun.at(
              server.url(),
              "fence",
              "protect",
              "invoice",
              "--locks",
              "orders",
              "--url",
              server.url());
      assertThat(protect.out()).contains("only the leader of 'orders/lock/N' can");
      assertThat(update(other, "DELETE FROM old WHERE prosrc IN (SELECT prosrc FROM pg_proc)"))
          .isOne();

      Leadership key = Released.lead(coordinator, "orders/lock/7", database.fence());
      String insert = "INSERT INTO invoice VALUES (1)";
      key.call(() -> {
        try (Connection connection = database.getConnection()) {
          assertThatThrownBy(() -> update(connection, INSERT)).hasMessageContaining("scope is");
          return assertThat(update(connection, insert)).isOne();
        }
      });
      assertThatThrownBy(() -> update(other, insert)).hasMessageContaining("has no grant");
      assertThat(CommandLineRun.at(server.url(), "doctor").out())
          .contains(
              "protected tables: public.invoice, "
                  + (hasLockGroup() ? "public.payment, " : "")
                  + (hasWideGroup() ? "public.refund, " : "")
                  + "public.shipment");
    }
  }

  private boolean hasLockGroup() {
    return release.compareTo(Released.V0_6) >= 0;
  }

  @Test
  @EnabledIf("hasLockGroup")
  void onlyAHolderOfAKeyWritesTheTableOfTheStoredLockGroup() throws Exception {
    FencedDataSource database = FencedDataSource.of(ReleaseWriter.source(server.url()));
    String insert = "INSERT INTO payment VALUES (9)";
    try (Coordinator coordinator = Released.connect(server.url());
        Connection other = DriverManager.getConnection(server.url())) {
      Leadership key = Released.lead(coordinator, "orders/lock/136", database.fence());

      assertThat(key.token().value()).isGreaterThan(3);
      key.call(() -> {
        try (Connection connection = database.getConnection()) {
          return assertThat(update(connection, insert)).isOne();
        }
      });
      assertThatThrownBy(() -> update(other, insert)).hasMessageContaining("has no grant");
    }
  }

  private boolean hasWideGroup() {
    return release.compareTo(Released.V0_7) >= 0;
  }

  @Test
  @EnabledIf("hasWideGroup")
  void aKeyOfTheStoredWideGroupKeepsItsElectionAndItsTable() throws Exception {
    String[] stored = release.text("refunds.txt").strip().split(" ", -1);
    FencedDataSource database = FencedDataSource.of(ReleaseWriter.source(server.url()));
    String insert = "INSERT INTO refund VALUES (9)";
    try (Incumbent incumbent = Incumbent.connect(server.url());
        Connection other = DriverManager.getConnection(server.url())) {
      Locks refunds = Locks.builder(incumbent, "refunds").wide().fencedBy(database.fence()).build();

      long token =
          refunds.call(
              42,
              Duration.ofMinutes(2),
              key -> {
                try (Connection connection = database.getConnection()) {
                  assertThat(update(connection, insert)).isOne();
                }
                return key.token().value();
              });

      assertThat(refunds.electionOf(42).value()).isEqualTo(stored[0]);
      assertThat(token).isGreaterThan(Long.parseLong(stored[1]));
      assertThatThrownBy(() -> update(other, insert)).hasMessageContaining("has no grant");
    }
  }

  private boolean hasQuiescentRecord() {
    return release.compareTo(Released.V0_11) >= 0;
  }

  /** S-2. The wait ends long before the TTL of ten minutes that such a record stores. */
  @Test
  @EnabledIf("hasQuiescentRecord")
  void replacesTheDeadHolderOfAQuiescentRecordAfterItsRealTtl() throws Exception {
    long stored = Long.parseLong(release.text("quiescent.txt").strip());
    try (Coordinator coordinator = Released.connect(server.url())) {
      assertThat(Released.lead(coordinator, "quiescent").token().value()).isGreaterThan(stored);
    }
  }

  @Test
  void keepsTheCancelledRunAndTheSkippedInstant() throws Exception {
    String history =
        CommandLineRun.of("jobs", "history", "leap", "--json", "--url", server.url()).out();
    String list = CommandLineRun.of("jobs", "list", "--json", "--url", server.url()).out();

    release.answers("leap.json").getFirst().assertContainedIn(JsonParser.parseString(history));
    assertThat(list)
        .contains(
            "adjusted for DST",
            "nextRunAtMillis\":" + Instant.parse("2032-02-29T01:30:00Z").toEpochMilli());
  }

  private static int update(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
      return statement.getUpdateCount();
    }
  }
}
