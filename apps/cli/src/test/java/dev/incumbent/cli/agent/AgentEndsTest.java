package dev.incumbent.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.cli.dev.LocalCluster;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How the coordinator records the ends of an application's leaderships. */
@Tag("cli")
class AgentEndsTest {
  @TempDir Path directory;
  private ChildProcesses children;
  private String uri;

  @BeforeEach
  void open() {
    children = new ChildProcesses(directory);
  }

  @AfterEach
  void close() {
    children.close();
  }

  private AgentProcess start(boolean isBuiltIn, String... options) throws InterruptedException {
    uri = "jdbc:sqlite:" + directory.resolve("elections.db");
    if (isBuiltIn) {
      LocalCluster cluster =
          new LocalCluster(
              children,
              List.of("-XX:TieredStopAtLevel=1"),
              Ports.free(1),
              Ports.free(1),
              directory);
      cluster.startAll();
      uri = cluster.uri();
    }
    return AgentProcess.start(
        children, Ports.free(), "--coordinator=" + uri, options[0], options[1]);
  }

  private JsonObject show(String election) {
    return JsonParser.parseString(CommandLineRun.at(uri, "show", election, "--json").out())
        .getAsJsonObject();
  }

  @Test
  void reportsACampaignThatTheCoordinatorRejects() throws Exception {
    AgentProcess agent = start(true, "--ttl=10m", "--grace=0s");
    JsonObject lost = agent.await(agent.campaign("{'election':'e'}"), "lost");
    assertThat(lost.get("reason").getAsString()).isEqualTo("rejected");
    assertThat(lost.get("problem").getAsString()).contains("600000");
  }

  @Test
  void aMarkedElectionIsALockHoweverItsWorkEnds() throws Exception {
    AgentProcess agent = start(false, "--ttl=60s", "--grace=0s");
    String plain = agent.campaign("{'election':'plain'}");
    String done = lock(agent, "{'election':'done'}");
    String own = lock(agent, "{'election':'own','metadata':'mine'}");
    String failed = lock(agent, "{'election':'failed'}");
    lock(agent, "{'election':'unfetched','announce':true}");
    List.of(plain, done, own, failed).forEach(it -> agent.await(it, "leading"));
    assertThat(kind("done")).as("while it is held").isEqualTo("lock");
    assertThat(agent.get("/v1/elections/done").toString()).doesNotContain("lock=");
    assertThat(agent.get("/v1/elections/own").toString()).contains("mine");

    List.of(plain, done, own).forEach(it -> agent.post(it + "/leave", "{'stopped':true}"));
    agent.post(failed + "/leave", "{'stopped':true,'error':'%s'}".formatted("x".repeat(500)));

    for (String election : List.of("plain", "done", "own", "failed", "unfetched")) {
      Await.until(() -> !show(election).getAsJsonArray("history").isEmpty());
      assertThat(kind(election))
          .as(election)
          .isEqualTo(election.equals("plain") ? "service" : "lock");
      assertThat(show(election).get("history").toString()).doesNotContain("[job");
    }
    assertThat(show("failed").get("history").toString()).contains("error: xxx");
  }

  @Test
  void finishedWorkNeedsNoLeaderUntilAServiceLeads() throws Exception {
    AgentProcess agent = start(false, "--ttl=60s", "--grace=0s");
    String once = agent.campaign("{'election':'e'}");
    agent.await(once, "leading");
    agent.post(once + "/leave", "{'stopped':true,'returned':true,'token':1}");
    Await.until(() -> kind("e").equals("lock"));
    assertThat(show("e").get("problems").toString()).isEqualTo("[]");

    String service = agent.campaign("{'election':'e','metadata':'mine'}");
    agent.await(service, "leading");
    assertThat(kind("e")).isEqualTo("service");
    agent.post(service + "/leave", "{'stopped':true}");
    Await.until(() -> show("e").get("problems").toString().contains("no-leader"));
  }

  @Test
  void reportsAStallUntilAPollOmitsItOrTheWorkEnds() throws Exception {
    AgentProcess agent = start(false, "--ttl=60s", "--grace=0s");
    String service = agent.campaign("{'election':'e'}");
    agent.await(service, "leading");
    Supplier<String> health = () -> agent.send("GET", "/health", "").join().body();

    for (Runnable end :
        List.<Runnable>of(
            () -> agent.get(service), () -> agent.post(service + "/leave", "{'stopped':true}"))) {
      AgentProcess.ok(agent.send("GET", service, "", "Incumbent-Stalled", "it hangs").join());
      assertThat(health.get()).contains("e: it hangs");
      Await.until(() -> show("e").get("problems").toString().contains("failing"));
      assertThat(agent.get("/v1/elections/e").toString()).doesNotContain("hangs");

      end.run();
      assertThat(health.get()).doesNotContain("hangs");
      Await.until(() -> !show("e").get("problems").toString().contains("failing"));
    }
  }

  @Test
  void rejectsAJobsNameOnlyForAService() throws Exception {
    AgentProcess agent = start(false, "--ttl=60s", "--grace=0s");
    String body = "{'election':'job/cleanup'}";

    var response = agent.send("POST", "/v1/candidacies", body).join();

    assertThat(response.statusCode()).isEqualTo(400);
    assertThat(response.body()).contains("is reserved", "Stop all replicas");
    assertThat(lock(agent, body)).startsWith("/v1/candidacies/");
  }

  private static String lock(AgentProcess agent, String body) {
    var response = agent.send("POST", "/v1/candidacies", body, "Incumbent-Lock", "true").join();
    return "/v1/candidacies/" + AgentProcess.ok(response).get("id").getAsString();
  }

  private String kind(String election) {
    return show(election).get("kind").getAsString();
  }

  @ParameterizedTest
  @ValueSource(strings = {"jdbc:postgresql://%s/db?password=Sesame", "incumbent://%s"})
  void reportsAnUnreachableCoordinatorWithoutItsPassword(String form) throws Exception {
    String nobody = "127.0.0.1:" + Ports.free();
    AgentProcess agent =
        AgentProcess.start(
            children, Ports.free(), "--coordinator=" + form.formatted(nobody), "--ttl=60s");
    String standby = agent.campaign("{'election':'e'}");

    Await.until(() -> agent.get(standby).get("problem").toString().contains(nobody));
    Await.until("the outage is logged", () -> agent.output().contains(nobody));
    String ready = agent.send("GET", "/ready", "").join().body();
    assertThat(agent.output() + agent.get(standby) + ready).doesNotContain("Sesame");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a6_abandonsASilentLeaderWithoutDisturbingAnother(boolean isBuiltIn) throws Exception {
    AgentProcess agent = start(isBuiltIn, "--ttl=8s", "--grace=0s");
    String other = agent.campaign("{'election':'other'}");
    JsonObject before = agent.await(other, "leading");
    String silent = agent.campaign("{'election':'silent','name':'app'}");
    agent.await(silent, "leading");

    Await.until(
        "the abandoned candidacy is cleaned up",
        () -> {
          assertThat(agent.get(other).get("token")).isEqualTo(before.get("token"));
          return agent.metrics().matches("(?s).*\"lost\"} 0\n.*unconfirmed_ends_total 1\n.*");
        });

    assertThat(agent.send("GET", silent, "").join().statusCode()).isEqualTo(404);
    JsonObject election = show("silent");
    assertThat(election.get("history").toString()).contains("\"abandoned\"");
    assertThat(election.get("predecessors").toString()).contains("app/");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a3_sigtermReleasesOnlyWhatWasConfirmed(boolean isBuiltIn) throws Exception {
    AgentProcess agent = start(isBuiltIn, "--ttl=60s", "--grace=6s");
    String tidy = agent.campaign("{'election':'tidy'}");
    String stuck = agent.campaign("{'election':'stuck'}");
    agent.await(tidy, "leading");
    agent.await(stuck, "leading");
    String standby = agent.campaign("{'election':'tidy'}");

    agent.child().signal("TERM");
    JsonObject stopping = agent.await(tidy, "stopping");
    agent.post(tidy + "/stopped", "{'token':" + stopping.get("token") + "}");
    agent.await(standby, "lost");
    assertThat(agent.send("POST", "/v1/candidacies", "{'election':'late'}").join().statusCode())
        .isEqualTo(503);

    assertThat(agent.child().awaitEnd(Duration.ofMinutes(2))).isTrue();
    assertThat(agent.child().exitCode()).isZero();
    assertThat(show("tidy").get("holder").isJsonNull()).isTrue();
    assertThat(show("tidy").get("queue").toString()).isEqualTo("[]");
    assertThat(show("stuck").get("holder").isJsonNull()).as("kept until the lease ends").isFalse();
  }
}
