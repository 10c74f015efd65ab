package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.cluster.node.Restore;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.fence.jdbc.FenceRecord;
import dev.incumbent.fence.jdbc.JdbcFence;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.hosts.Ports;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.Await;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.SQLiteDataSource;

/** {@code fence move} and {@code doctor}, with a fence that is too far ahead for a leader. */
@Tag("cli")
@Timeout(180)
class FenceMoveFloorTest {
  private static final ElectionName ORDERS = new ElectionName("orders");
  private static final TokenSpace OLD = new TokenSpace("restored", ORDERS);
  private static final long RESTORED = 1L << 42;

  @TempDir Path directory;

  private final SQLiteDataSource database = new SQLiteDataSource();

  @BeforeEach
  void createFence() throws Exception {
    database.setUrl("jdbc:sqlite:" + directory.resolve("shop.db"));
    fence().create();
    fence().createScope(OLD);
    execute("UPDATE incumbent_fence SET token = " + RESTORED);
  }

  @Test
  void s1_theFirstLeaderOfANewElectionIsAboveTheFence() throws Exception {
    String uri = "jdbc:sqlite:" + directory.resolve("elections.db");

    succeed(uri, move(""));

    assertThat(row().token()).isEqualTo(RESTORED + 1);
    assertThat(row().grant()).isEmpty();
    assertThat(succeed(uri, "list")).as("no vacant election stays").doesNotContain("orders");
    assertThat(nextToken(uri)).isEqualTo(RESTORED + 2);
  }

  @Test
  void s1_raisesAgainIfTheOldElectionClaimsTheFenceBeforeTheMove() throws Exception {
    String uri = database.getUrl();
    nextToken(uri);
    execute(
        """
        CREATE TRIGGER late_claim AFTER UPDATE ON incumbent_election WHEN NEW.token > 1 BEGIN
          UPDATE incumbent_fence SET token = 2 * token WHERE cluster_id = 'restored';
        END\
        """);

    succeed(uri, move(""));

    assertThat(row().token()).isGreaterThan(2 * RESTORED);
    assertThat(nextToken(uri)).isEqualTo(row().token() + 1);
    assertThat(succeed(uri, "list")).contains("orders");
  }

  @Test
  void s1_aFloorThatNeedsForceMovesNothing() throws Exception {
    String uri = database.getUrl();
    long high = FencingToken.MAX_VALUE / 4 * 3;
    execute("UPDATE incumbent_fence SET token = " + high);

    CommandLineRun run = run(uri, move(""));

    assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err()).contains("was not moved", "raise-floor --force");
    assertThat(row().space()).isEqualTo(OLD);
    succeed(uri, "raise-floor orders --force --above " + high);
    succeed(uri, move(""));
  }

  @Test
  void aRejectedFloorOrAMissingFenceRaisesNothingAndAMoveCanBeRepeated() throws Exception {
    String uri = database.getUrl();
    assertThat(run(uri, move(" --floor 1000")).exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run(uri, move(" --floor 1000").replace("scope orders", "scope none")).exitCode())
        .isEqualTo(ExitCode.BAD_INPUT);
    assertThat(nextToken(uri)).isEqualTo(1);

    succeed(uri, move(" --floor " + 2 * RESTORED));
    succeed(uri, move(" --floor " + 2 * RESTORED));
    assertThat(nextToken(uri)).isEqualTo(2 * RESTORED + 1);
  }

  @Test
  void movesToARestoredClusterThatGrantsNothingYet() throws Exception {
    Path backup = directory.resolve("backup");
    try (Node original = start("original")) {
      succeed(original.uri(), "backup " + backup);
    }
    Restore.prepare(backup, directory.resolve("restored"));
    long floor = 1L << 51;
    try (Node node = start("restored")) {
      succeed(node.uri(), move(" --floor " + floor));

      assertThat(succeed(node.uri(), "status --json"))
          .contains("\"tokensLeft\":" + FencingToken.left(floor))
          .doesNotContain("\"heldOffMillis\":0");
    }
  }

  @Test
  void doctorReportsAFenceThatBlocksItsElection() throws Exception {
    String uri = "jdbc:sqlite:" + directory.resolve("elections.db");
    try (Coordinator replica = Coordinators.connect(uri, ClientConfig.of("replica"))) {
      assertThat(succeed(uri, "doctor")).doesNotContain("blocked");
      String cluster = replica.nodes().getFirst().view().orElseThrow().cluster();
      succeed(uri, move(" --to-cluster " + cluster));
      Candidacy candidacy =
          replica.campaign(
              CampaignConfig.of(ORDERS, new CandidateName("anna")).fencedBy(fence()).build(),
              leadership -> leadership.stopSignal().await());
      Await.until(() ->
          !replica
              .elections()
              .notable(1, Freshness.LINEARIZABLE)
              .get()
              .value()
              .elections()
              .isEmpty());

      CommandLineRun doctor = run(uri, "doctor");

      assertThat(doctor.exitCode()).isEqualTo(ExitCode.NO);
      assertThat(doctor.out())
          .containsPattern("FAIL +fence +blocked: election 'orders'.*" + (RESTORED + 1));
      succeed(uri, "raise-floor orders --above " + (RESTORED + 1));
      Await.until(() -> candidacy.findLeadership().isPresent());
      assertThat(succeed(uri, "doctor")).doesNotContain("blocked");
    }
  }

  private Node start(String name) throws InterruptedException {
    List<Integer> ports = Ports.free(2);
    Node node =
        Node.start(
            NodeConfig.of("127.0.0.1:" + ports.getFirst(), directory.resolve(name))
                .raftPort(ports.getLast())
                .maxTtl(Duration.ofMinutes(10))
                .bootstrap(true)
                .build());
    assertThat(node.awaitReady(CommandProcesses.PATIENCE)).isTrue();
    return node;
  }

  /** Leads without the fence, and so cannot raise the floor. */
  private static long nextToken(String uri) throws Exception {
    try (Coordinator client = Coordinators.connect(uri, ClientConfig.of("replica"))) {
      return Await.answer(SecuredNodes.lead(client, ORDERS.value(), "bert")).token().value();
    }
  }

  private String move(String more) {
    return "fence move --scope orders --to-election orders --url " + database.getUrl() + more;
  }

  private static CommandLineRun run(String uri, String line) {
    return CommandLineRun.at(uri, line.split(" "));
  }

  private static String succeed(String uri, String line) {
    CommandLineRun run = run(uri, line);
    assertThat(run.exitCode()).as("%s: %s", line, run).isZero();
    return run.out();
  }

  private JdbcFence fence() {
    return JdbcFence.of(database, "orders", "shop");
  }

  private FenceRecord row() throws Exception {
    return fence().findRecord().orElseThrow();
  }

  private void execute(String sql) throws SQLException {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      statement.executeUpdate(sql);
    }
  }
}
