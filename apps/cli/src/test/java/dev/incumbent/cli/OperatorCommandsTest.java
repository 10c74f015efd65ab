package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.Failure;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.hosts.Ports;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What an operator commands, at a real node. */
@Tag("cli")
@Timeout(180)
class OperatorCommandsTest {
  @TempDir Path directory;

  @Test
  void pausesAndResumesAnElection() throws Exception {
    try (Node node = start("node");
        Coordinator coordinator = node.connect(ClientConfig.of("anna"))) {
      Leadership first = lead(coordinator, "orders", fence("ledger", 0));

      refused(run(node, "pause", "nothing"), ExitCode.NO, "there is no election 'nothing'");
      done(run(node, "pause", "orders"), "'orders' is paused");
      done(run(node, "list"), "orders  led by anna", ", paused");
      done(run(node, "status"), "orders  paused");
      refused(run(node, "handover", "orders", "--to", "bert"), ExitCode.NO, "is paused");
      done(run(node, "pause", "orders", "--revoke"), "token " + first.token() + " is revoked");
      done(run(node, "resume", "orders"), "'orders' is resumed");

      done(
          run(node, "show", "orders"),
          "operators  newest first",
          "  resumed",
          "  revoked token " + first.token(),
          "  paused");
    }
  }

  @Test
  void handsOverToTheFirstWaiterIfNoneIsNamed() throws Exception {
    try (Node node = start("node");
        Coordinator coordinator = node.connect(ClientConfig.of("replicas"))) {
      refused(run(node, "handover", "orders"), ExitCode.NO, "'orders' does not exist");
      join(node, coordinator, "anna", it -> it.stopSignal().await());
      refused(run(node, "handover", "orders"), ExitCode.NO, "no waiting candidate");
      refused(run(node, "handover", "orders", "--to="), ExitCode.BAD_INPUT, "candidate");
      join(node, coordinator, "bert", it -> it.stopSignal().await());
      join(node, coordinator, "cleo", it -> it.stopSignal().await());

      done(run(node, "handover", "orders"), "bert 2");
      assertThat(json(run(node, "handover", "orders", "--json")).get("candidate").getAsString())
          .isEqualTo("cleo");
    }
  }

  @Test
  void aHandOverOfAShardSaysThatItsGroupAssignsIt() throws Exception {
    String shard = "tenants/shard/7";
    try (Node node = start("node");
        Incumbent replica = Incumbent.with(node.connect(ClientConfig.of("replica")))) {
      Candidacy owner = replica.lead(shard, it -> it.stopSignal().await());
      Await.until(() -> owner.findLeadership().isPresent());

      refused(run(node, "handover", shard), ExitCode.NO, "its group assigns its shards");
      refused(run(node, "handover", shard, "--to=b"), ExitCode.NO, "its group assigns its shards");
    }
  }

  @Test
  void theNamedSuccessorOfAShardIsJudgedAsInAnyElection() throws Exception {
    String shard = "tenants/shard/7";
    try (Node node = start("node");
        Incumbent replica = Incumbent.with(node.connect(ClientConfig.of("replica")))) {
      LeadOptions anna = LeadOptions.defaults().candidate("anna");
      Candidacy owner = replica.lead(shard, anna, it -> it.stopSignal().await());
      Await.until(() -> owner.findLeadership().isPresent());

      refused(run(node, "handover", shard, "--to=anna"), ExitCode.BAD_INPUT, "current leader");
      assertThat(run(node, "handover", shard, "--to=bert", "--json").err())
          .startsWith("{")
          .contains("\"value\":\"bert\"");

      LeadOptions lastResort = anna.candidate("bert").priority(-CampaignConfig.MAX_PRIORITY);
      replica.lead(shard, lastResort, it -> it.stopSignal().await());
      Await.until(() -> run(node, "show", shard).out().contains("bert"));
      done(run(node, "handover", shard, "--to=bert"), "bert 2");
    }
  }

  @ParameterizedTest
  @CsvSource({"true, 0, cleo 2", "false, 1, 'anna'' leads with token 2'"})
  void aHandOverWhoseSuccessorLeavesSucceedsOnlyIfAnotherCandidateLeads(
      boolean hasThird, int exitCode, String output) throws Exception {
    try (Node node = start("node");
        Coordinator coordinator = node.connect(ClientConfig.of("replicas"))) {
      CountDownLatch stopping = new CountDownLatch(1);
      CountDownLatch drained = new CountDownLatch(1);
      LeaderTask slow =
          leadership -> {
            leadership.stopSignal().await();
            stopping.countDown();
            drained.await();
          };
      join(node, coordinator, "anna", slow);
      Candidacy chosen = join(node, coordinator, "bert", it -> it.stopSignal().await());
      if (hasThird) {
        join(node, coordinator, "cleo", it -> it.stopSignal().await());
      }

      FutureTask<CommandLineRun> handover = new FutureTask<>(() -> run(node, "handover", "orders"));
      new Thread(handover).start();
      Await.until(stopping);
      chosen.close();
      Await.until(() -> !run(node, "show", "orders").out().contains("bert"));
      drained.countDown();

      assertThat(handover.get().exitCode()).isEqualTo(exitCode);
      assertThat(handover.get().out() + handover.get().err()).contains(output);
    }
  }

  private static Candidacy join(Node node, Coordinator coordinator, String name, LeaderTask work) {
    var config = CampaignConfig.of(new ElectionName("orders"), new CandidateName(name));
    Candidacy candidacy = coordinator.campaign(config.build(), work);
    Await.until(() -> run(node, "show", "orders").out().contains(name));
    return candidacy;
  }

  @Test
  void anElectionIsNamedInAnyFormOfItsName() throws Exception {
    String composed = "Caf\u00e9";
    String decomposed = "Cafe\u0301";
    try (Node node = start("node")) {
      try (Coordinator coordinator = node.connect(ClientConfig.of("anna"))) {
        Leadership held = lead(coordinator, decomposed, fence("ledger", 0));
        String token = held.token().toString();
        String grant = held.grant().toString();

        done(run(node, "show", decomposed), composed);
        done(
            run(
                node,
                "put",
                "k",
                "v",
                "--election",
                decomposed,
                "--token",
                token,
                "--grant",
                grant),
            "1");
        done(run(node, "wait", decomposed), "anna " + token);
        done(run(node, "pause", decomposed, "--revoke"), "token " + token + " is revoked");
        done(run(node, "list"), composed + "  ", ", paused");
      }
      done(run(node, "delete-election", decomposed), "is deleted");
      assertThat(run(node, "list").out()).doesNotContain("Caf");
    }
  }

  @Test
  void retiresForgetsConfirmsAndRaises() throws Exception {
    try (Node node = start("node");
        Coordinator coordinator = node.connect(ClientConfig.of("anna"))) {
      String token = lead(coordinator, "orders", fence("ledger", 0)).token().toString();
      String other = lead(coordinator, "mail", fence("post", 0)).token().toString();
      done(run(node, "revoke", "orders", "--token", token), "is revoked");

      refused(run(node, "fence", "retire", "orders", "post"), ExitCode.NO, "no fence 'post'");
      done(run(node, "fence", "retire", "orders", "ledger"), "fence 'ledger' is retired");
      refused(
          run(node, "predecessor", "forget", "orders", "--token", "77"),
          ExitCode.NO,
          "expected: " + token);
      done(run(node, "predecessor", "forget", "orders", "--token", token), "is forgotten");
      done(run(node, "confirm-dead", "mail", "--token", other), "is confirmed dead");
      done(run(node, "raise-floor", "orders", "--above", "5000"), "greater than 5000");

      done(run(node, "show", "orders"), "raised the floor above 5000", "retired fence 'ledger'");
      assertDead(json(run(node, "show", "mail", "--json")));
      assertThat(lead(coordinator, "new", fence("own", 0)).token().value()).isEqualTo(5_001);
    }
  }

  @Test
  void s1_deletesAnUnusedElectionButKeepsItsToken() throws Exception {
    try (Node node = start("node")) {
      try (Coordinator coordinator = node.connect(ClientConfig.of("anna"))) {
        Leadership led = lead(coordinator, "orders", fence("ledger", 0));
        coordinator.elections().recordRun(led, Instant.ofEpochMilli(1_700_000_000_000L)).get();
        done(run(node, "show", "orders"), "last run   started 2023-11-14T22:13:20Z");
        assertThat(json(run(node, "show", "orders", "--json")).getAsJsonObject("lastRun"))
            .hasToString("{\"token\":1,\"beganAtMillis\":1700000000000}");
        refused(
            run(node, "delete-election", "orders"),
            ExitCode.BAD_INPUT,
            "expected an election without a leader");
      }
      done(run(node, "delete-election", "orders"), "'orders' is deleted");
      refused(run(node, "delete-election", "orders"), ExitCode.NO, "no election 'orders'");
      assertThat(run(node, "list").out()).doesNotContain("orders");
      try (Coordinator next = node.connect(ClientConfig.of("bert"))) {
        assertThat(lead(next, "orders", fence("ledger", 0)).token().value()).isEqualTo(2);
      }
    }
  }

  @Test
  void s1_raisingTheFloorNearTheLastTokenRequiresForceAndWarns() throws Exception {
    String last = "9007199254740990";
    try (Node node = start("node");
        Coordinator coordinator = node.connect(ClientConfig.of("anna"))) {
      lead(coordinator, "orders", fence("ledger", 0));

      refused(
          run(node, "raise-floor", "orders", "--above", last),
          ExitCode.BAD_INPUT,
          "'" + last + "' is rejected; expected 1 to 4503599627370496",
          "raise-floor --force");
      assertThat(lead(coordinator, "mail", fence("post", 0)).token().value()).isEqualTo(2);
      assertThat(json(run(node, "status", "--json")).get("tokensLeft").getAsLong())
          .isEqualTo(9_007_199_254_740_989L);
      assertThat(run(node, "status").out()).doesNotContain("left");

      done(run(node, "raise-floor", "orders", "--above", last, "--force"), "greater than " + last);
      done(run(node, "status"), "only 1 tokens are left, and no leader", "form a new cluster");
      lead(coordinator, "last", fence("own", 0));
      done(run(node, "status"), "NO TOKENS ARE LEFT");
      done(run(node, "show", "last"), "attention  only 0 tokens are left");
      assertThat(json(run(node, "status", "--json")).get("tokensLeft").getAsLong()).isZero();
      done(run(node, "backup", directory.resolve("backup").toString()), "bytes");
    }
    CommandLineRun restored =
        CommandLineRun.of(
            "restore",
            directory.resolve("backup").toString(),
            "--data",
            directory.resolve("new").toString());
    done(restored, "last token 9007199254740991");
    assertThat(restored.err()).contains("in the restored cluster, NO TOKENS ARE LEFT");
  }

  private static void assertDead(JsonObject shown) {
    JsonObject end = shown.getAsJsonArray("history").get(0).getAsJsonObject();
    assertThat(end.get("reason").getAsString()).isEqualTo("confirmed-dead");
    assertThat(end.get("detail").getAsString()).isEmpty();
    assertThat(shown.get("paused").getAsBoolean()).isFalse();
    assertThat(shown.get("predecessorCount").getAsInt()).isZero();
    assertThat(shown.getAsJsonArray("notes")).hasSize(1);
  }

  @Test
  void s1_raisesTheFloorByItselfAndShowsIt() throws Exception {
    try (Node node = start("node");
        Coordinator coordinator = node.connect(ClientConfig.of("anna"))) {
      Leadership leadership = lead(coordinator, "orders", fence("ledger", 9_000));

      assertThat(leadership.token().value()).isEqualTo(9_001);
      done(
          run(node, "show", "orders"),
          "floor raised 1 times in an hour (limit: 3)",
          "promotion-failed: fence 'ledger': token 1 is stale");
      done(run(node, "status"), "floor raised 1 times");
    }
  }

  @Test
  void showsWhichFenceFailsAPromotion() throws Exception {
    try (Node node = start("node");
        Coordinator coordinator = node.connect(ClientConfig.of("anna"))) {
      campaign(coordinator, "orders", fence("ledger", 1L << 40), new CompletableFuture<>());

      CommandLineRun status = run(node, "status", "--json");
      for (int i = 0; i < 600 && !status.out().contains("promotion of"); i++) {
        TimeUnit.MILLISECONDS.sleep(100);
        status = run(node, "status", "--json");
      }
      assertThat(status.out())
          .contains("\"election\":\"orders\"")
          .contains("failed: fence 'ledger'")
          .contains("was last claimed with token 1099511627776");
    }
  }

  /** Returns the cluster's id. */
  private String backUpLedAndFencedOrders(Path file) throws Exception {
    try (Node node = start("old");
        Coordinator coordinator = node.connect(ClientConfig.of("anna"))) {
      lead(coordinator, "orders", fence("ledger", 0));
      done(run(node, "backup", file.toString()), "bytes");
      return node.cluster().orElseThrow();
    }
  }

  @Test
  void restoresABackupIntoANewNode() throws Exception {
    Path file = directory.resolve("backup");
    String cluster = backUpLedAndFencedOrders(file);
    String data = directory.resolve("new").toString();

    done(
        CommandLineRun.of("restore", file.toString(), "--data", data),
        "restored from a backup of cluster " + cluster,
        "last token 1");
    refused(
        CommandLineRun.of("restore", file.toString(), "--data", data),
        ExitCode.BAD_INPUT,
        "already contains a backup");
    try (Node node = start("new")) {
      done(
          run(node, "show", "orders"),
          "attention  held off after a restore",
          "restored",
          "inherits   1 predecessors",
          "fences [ledger]");
      done(run(node, "status"), "restored from a backup: no leader is elected for another");
      assertThat(json(run(node, "status", "--json")).get("heldOffMillis").getAsLong())
          .isBetween(1L, 60_000L);
    }
  }

  @Test
  void doctorAndServerCheckLeaveARunningNodeAndItsElectionAlone() throws Exception {
    try (Node node = start("node");
        Coordinator coordinator = node.connect(ClientConfig.of("anna"))) {
      Leadership leadership = lead(coordinator, "orders", fence("ledger", 0));

      done(run(node, "doctor"), "1 of 1 nodes respond", "won and released", "within 1 s");
      CommandLineRun tooLong = run(node, "doctor", "--ttl", "10m");
      assertThat(tooLong.out()).containsPattern("FAIL +write .*600000");
      assertThat(tooLong.exitCode()).isEqualTo(ExitCode.NO);
      refused(
          CommandLineRun.of(
              "server", "--check", "--listen=127.0.0.1:1", "--data=" + directory.resolve("node")),
          ExitCode.BAD_INPUT,
          "belongs to node " + node.id());

      assertThat(leadership.stopSignal().cause()).isEmpty();
      assertThat(run(node, "list").out()).contains("led by anna").doesNotContain("doctor");
    }
  }

  @Test
  void doctorDoesNotBlamePrivilegesForAnUnreadableRecord() throws Exception {
    String url = "jdbc:sqlite:" + directory.resolve("elections.db");
    CommandLineRun.of("doctor", "--coordinator", url);
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      assertThat(statement.executeUpdate("UPDATE incumbent_election SET body = x'00'")).isOne();
    }

    CommandLineRun run = CommandLineRun.of("doctor", "--coordinator", url, "--timeout", "2s");

    assertThat(run.out()).containsPattern("FAIL +read").doesNotContain("privileges");
  }

  @Test
  void writesABackupToStdout() throws Exception {
    Path file = directory.resolve("backup");
    try (Node node = start("node")) {
      PrintStream out = new PrintStream(Files.newOutputStream(file));
      Surroundings piped = new Surroundings(System.in, out, System.err, Map.of());
      String[] backup = {"backup", "-", "--coordinator", node.uri(), "--timeout", "60s"};
      assertThat(Main.execute(piped, backup)).isZero();
      out.close();
      assertThat(Main.execute(piped, backup)).isEqualTo(ExitCode.FAILED);
    }
    String data = directory.resolve("new").toString();
    done(CommandLineRun.of("restore", file.toString(), "--data", data), "from a backup");
  }

  private Node start(String name) throws Exception {
    Node node =
        Node.start(
            NodeConfig.of("127.0.0.1:" + port(), directory.resolve(name))
                .raftPort(port())
                .bootstrap(true)
                .build());
    assertThat(node.awaitReady(Duration.ofSeconds(60))).isTrue();
    return node;
  }

  private static int port() {
    return Ports.free(1).getFirst();
  }

  private static CommandLineRun run(Node node, String... arguments) {
    return CommandLineRun.at(node.uri(), arguments);
  }

  private static void done(CommandLineRun run, String... words) {
    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(run.out()).contains(words);
  }

  private static void refused(CommandLineRun run, int exitCode, String... words) {
    assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(exitCode);
    assertThat(run.err()).contains(words);
  }

  private static JsonObject json(CommandLineRun run) {
    assertThat(run.exitCode()).as(run.err()).isZero();
    return JsonParser.parseString(run.out()).getAsJsonObject();
  }

  /** Campaigns as anna until it leads; the leadership goes on until the coordinator is closed. */
  private static Leadership lead(Coordinator coordinator, String election, Fence fence)
      throws Exception {
    CompletableFuture<Leadership> leads = new CompletableFuture<>();
    campaign(coordinator, election, fence, leads);
    return leads.get(60, TimeUnit.SECONDS);
  }

  private static void campaign(
      Coordinator coordinator, String election, Fence fence, CompletableFuture<Leadership> leads) {
    CampaignConfig config =
        CampaignConfig.of(new ElectionName(election), new CandidateName("anna"))
            .fencedBy(fence)
            .fastFailover() // so that a revocation leaves a predecessor
            .finishAfterLoss()
            .build();
    Candidacy _ =
        coordinator.campaign(
            config,
            leadership -> {
              leads.complete(leadership);
              leadership.stopSignal().await();
            });
  }

  /** A fence that has seen that token, and refuses all that are not larger. */
  private static Fence fence(String name, long highWater) {
    return new Fence() {
      @Override
      public String name() {
        return name;
      }

      @Override
      public void claim(Claim claim) {
        if (claim.token().value() <= highWater) {
          throw Failure.staleToken("scope " + name, claim.token().value(), highWater).toException();
        }
      }
    };
  }
}
