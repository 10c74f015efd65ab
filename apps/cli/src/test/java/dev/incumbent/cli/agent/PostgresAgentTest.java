package dev.incumbent.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.hosts.Ports;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("postgresql")
final class PostgresAgentTest extends AgentDatabaseContract {
  private static final String TRANSACTIONAL = ",'transactional':true";

  @Override
  String fencePrivileges() {
    return "SELECT, UPDATE (claimed_at)";
  }

  @Override
  protected StoreServer begin() throws Exception {
    return PostgresServer.begin(
        List.of(
            "shared_preload_libraries=pg_stat_statements", "max_connections=" + MAX_CONNECTIONS));
  }

  private JsonObject show(String election) {
    return JsonParser.parseString(command("show", election, "--json")).getAsJsonObject();
  }

  private void commit(JsonObject reply) throws SQLException {
    try (Connection connection = transaction()) {
      execute(connection, reply, "fence");
      execute(connection, reply, "complete");
      connection.commit();
    }
  }

  @Test
  void a8_takesSuccessFromTheRowAndNeverFromTheReport() throws Exception {
    String worker = worker(agent, "committed", TRANSACTIONAL);
    JsonObject run = run(agent, "committed", worker);
    commit(run);
    assertThatThrownBy(() -> commit(run)).hasMessageContaining("has ended");
    agent.post(worker + "/stopped", token(run, ",'error':'connection reset'"));
    Await.until(() -> agent.output().contains("committed, although"));
    awaitRow("committed", "succeeded 1 0");

    worker = worker(agent, "forgetful", TRANSACTIONAL);
    agent.post(worker + "/stopped", token(run(agent, "forgetful", worker), ",'returned':true"));
    awaitRow("forgetful", "failed 1 1 The job returned, but");
  }

  @Test
  void furtherRunsAddNoEntriesToPgStatStatements() throws Exception {
    update("CREATE EXTENSION pg_stat_statements");
    String count =
        "SELECT count(*) FROM pg_stat_statements WHERE query ~ '^DO|incumbent[.]|set_config'";
    List<String> entries = new ArrayList<>();
    for (String job : List.of("counted", "recounted")) {
      String worker = worker(agent, job, TRANSACTIONAL);
      JsonObject run = run(agent, job, worker);
      commit(run);
      agent.post(worker + "/leave", token(run, ",'stopped':true,'returned':true"));
      entries.add(query(count));
    }
    assertThat(entries.get(1)).isEqualTo(entries.get(0)).isNotEqualTo("0");
  }

  @Test
  void a2_a9_aJobHasALeaseOf20SecondsUnlessTwoOfThemCouldCostARun() throws Exception {
    AgentProcess own = start("--grace=0s", "--max-candidacies=10");
    String patient = worker(own, "patient", ",'skipAfterMillis':41000");
    assertThat(run(own, "patient", patient).get("validMillis").getAsLong()).isGreaterThan(10_000);
    long startNanos = System.nanoTime();
    String urgent = worker(own, "urgent", ",'cron':'* * * * * *','zone':'UTC','catchUp':40");
    assertThat(own.await(urgent, "leading").get("validMillis").getAsLong()).isLessThan(5_000);

    awaitRow("urgent", "unknown 1 0");
    assertThat(row("urgent")).contains("lost its lease of 5 s", "event loop", "GIL");
    Await.until(() -> System.nanoTime() - startNanos > Duration.ofSeconds(6).toNanos());
    assertThat(own.get(patient).get("state").getAsString()).isEqualTo("leading");
    own.child().signal("KILL");
  }

  @Test
  void namesTheMissingPrivilegeIfItCannotEndTheApplicationsSessions() throws Exception {
    update("CREATE USER keeper PASSWORD 'not-to-be-shown'; CREATE SCHEMA AUTHORIZATION keeper");
    update(
        "CREATE USER shop; ALTER DEFAULT PRIVILEGES FOR USER keeper GRANT ALL ON TABLES TO shop");
    String fence = url.replace("user=postgres", "user=keeper") + "#schema=keeper";
    AgentProcess own =
        AgentProcess.start(
            children, Ports.free(), "--coordinator=" + url, "--fence=db=" + fence, "--ttl=5s");
    String worker = worker(own, "idle", ",'cron':'* * * * * *','zone':'UTC'" + TRANSACTIONAL);
    JsonObject run = own.await(worker, "leading");
    String remedy = "user may not terminate the sessions of shop. Grant it pg_signal_backend";
    long startNanos = System.nanoTime();
    Await.until(() ->
        own.get(worker).has("run")
            && System.nanoTime() - startNanos > Duration.ofSeconds(5).toNanos());
    assertThat(own.output()).containsOnlyOnce(remedy);

    own.post(worker + "/stopped", token(run, ",'error':'connection lost'"));
    Await.until(
        () -> query("SELECT detail FROM keeper.incumbent_job WHERE failures > 0").contains(remedy));
    own.child().signal("KILL");
  }

  @Test
  void aSecondaryAgentLeavesARunToOtherReplicasAtFirst() throws Exception {
    AgentProcess own =
        AgentProcess.start(
            children, Ports.free(), "--coordinator=" + url, "--fence=db=" + url, "--secondary");

    run(own, "second", worker(own, "second", TRANSACTIONAL));

    assertThat(
            query(
                "SELECT started_at - requested_at FROM incumbent_job WHERE job = 'second' AND run = 1"))
        .satisfies(it -> assertThat(Long.parseLong(it)).isGreaterThanOrEqualTo(2_000));
    own.child().signal("KILL");
  }

  @Test
  void waitsWhileTheFencesDatabaseHasNoFreeConnection() throws Exception {
    command("fence", "create", "--url", url, "--scope", "busy", "--election", "busy");
    update("CREATE USER busy PASSWORD 'not-to-be-shown' CONNECTION LIMIT 0");
    update("GRANT ALL ON incumbent_fence TO busy");
    String fence = "--fence=db=" + url.replaceFirst("user=\\w+", "user=busy");
    AgentProcess own = AgentProcess.start(children, Ports.free(), "--coordinator=" + url, fence);

    String candidacy = own.campaign("{'election':'busy','fences':['db']}");
    var leading = CompletableFuture.supplyAsync(() -> own.await(candidacy, "leading"));
    assertThatThrownBy(() -> leading.get(4, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
    update("ALTER USER busy CONNECTION LIMIT -1");

    leading.get(60, TimeUnit.SECONDS);
    own.child().signal("KILL");
  }

  @Test
  void completionRequiresTheFenceAndTheRun() throws Exception {
    JsonObject run = run(agent, "unfenced", worker(agent, "unfenced", TRANSACTIONAL));
    try (Connection connection = transaction()) {
      execute(connection, "SAVEPOINT before");
      execute(connection, run, "fence");
      execute(connection, "ROLLBACK TO before");
      assertThatThrownBy(() -> execute(connection, run, "complete"))
          .hasMessageContaining("not fenced");
    }
    update("DELETE FROM incumbent_job WHERE job = 'unfenced'");
    assertThatThrownBy(() -> commit(run)).hasMessageContaining("has ended");
    assertThat(row("unfenced")).isEmpty();
  }

  @Test
  void theDocumentedPrivilegesSufficeForAProtectedTable() throws Exception {
    JsonObject run = run(agent, "least", worker(agent, "least", TRANSACTIONAL));
    update("CREATE TABLE ledger (n int); CREATE ROLE app; GRANT INSERT ON ledger TO app");
    update("GRANT SELECT, UPDATE (claimed_at) ON incumbent_fence TO app");
    update("GRANT SELECT, INSERT, UPDATE ON incumbent_job TO app");
    command("fence", "protect", "ledger", "--url", url, "--job", "least");
    try (Connection connection = transaction()) {
      execute(connection, "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; SET LOCAL ROLE app");
      execute(connection, run, "fence");
      assertThat(
              query(
                  connection,
                  "SELECT mode FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()"))
          .isEqualTo("ShareLock");
      assertThat(query(connection, "SHOW idle_in_transaction_session_timeout")).isEqualTo("0");
      execute(connection, "INSERT INTO ledger VALUES (1)");
      execute(connection, run, "complete");
      connection.commit();
    }
    awaitRow("least", "succeeded 1 0");
  }

  @Test
  void reportsAnUnusableDatabaseUntilItIsRepairedAndLimitsSessionsThatItCannotEnd()
      throws Exception {
    String fence = url.replace("user=postgres", "user=late") + "#schema=late";
    AgentProcess own =
        AgentProcess.start(
            children, Ports.free(), "--coordinator=" + url, "--fence=db=" + fence, "--ttl=60s");
    String body = "{'job':'late','cron':'* * * * * *','zone':'UTC','transactional':true}";
    String worker = "/v1/candidacies/" + own.post("/v1/workers", body).get("id").getAsString();
    Await.until(() -> own.get(worker).get("problem").toString().contains("cannot be scheduled"));
    String health = own.send("GET", "/health", "").join().body();
    assertThat(health).contains("cannot be scheduled");
    assertThat(own.metrics()).contains("incumbent_problems{problem=\"cannot-start\"} 1");
    assertThat(own.output() + own.get(worker) + health).doesNotContain("not-to-be-shown");

    update("CREATE ROLE late LOGIN PASSWORD 'not-to-be-shown'; CREATE SCHEMA AUTHORIZATION late");
    JsonObject run = own.await(worker, "leading");
    assertThat(run.get("problem").isJsonNull()).isTrue();
    try (Connection superuser = transaction()) {
      execute(superuser, run, "fence");
      assertThat(query(superuser, "SHOW idle_in_transaction_session_timeout")).matches("5\\d{4}ms");
      execute(superuser, run, "complete");
    }
    own.child().signal("KILL");
  }

  @Test
  void a9_aCancelledAttemptCannotCommitAndKeepsItsGrantUntilItConfirms() throws Exception {
    String worker = worker(agent, "cancel", TRANSACTIONAL);
    JsonObject run = run(agent, "cancel", worker);
    try (Connection connection = transaction()) {
      execute(connection, run, "fence");
      execute(connection, "INSERT INTO effect VALUES ('cancel')");
      command("jobs", "cancel", "cancel");
      assertThatThrownBy(() -> execute(connection, run, "complete"))
          .hasMessageContaining("cancelled");
      execute(connection, "COMMIT");
    }
    assertThat(query("SELECT COUNT(*) FROM effect WHERE name = 'cancel'")).isEqualTo("0");
    assertThat(agent.await(worker, "stopping").get("reason").getAsString()).isEqualTo("cancelled");

    // Longer than an attempt in Java keeps its grant.
    assertThat(agent.get(worker + "?while=stopping&waitMillis=7000").get("validMillis").getAsLong())
        .isPositive();
    assertThat(show("job/cancel").getAsJsonObject("holder").get("token"))
        .isEqualTo(run.get("token"));
    agent.post(worker + "/stopped", token(run, ",'returned':true"));
    Await.until(() -> show("job/cancel").get("holder").isJsonNull());
    awaitRow("cancel", "failed 1");
  }

  @Test
  void a9_abandonsATimedOutAttemptThatNeverConfirms() throws Exception {
    AgentProcess own = start("--ttl=10s", "--grace=1s");
    String worker = worker(own, "slow", TRANSACTIONAL + ",'timeoutMillis':3000");
    JsonObject run = run(own, "slow", worker);

    assertThat(own.await(worker, "lost").get("reason").getAsString()).isEqualTo("timeout");
    awaitRow("slow", "failed 1 1 The attempt exceeded");
    assertThatThrownBy(() -> commit(run)).hasMessageContaining("has ended");
    Await.until(() -> show("job/slow").get("history").toString().contains("abandoned"));
    assertThat(show("job/slow").getAsJsonArray("predecessors")).hasSize(1);
    own.child().signal("KILL");
  }

  @Test
  void a8_aDeadWorkerUsesUpNoAttempt() throws Exception {
    String dead = worker(agent, "dead", ",'name':'gone'");
    command("jobs", "run", "dead", "--wait=0s");
    Await.until(() -> agent.output().contains("Job 'dead' is unscheduled"));
    Await.until(() -> show("job/dead").get("holder").isJsonNull());
    assertThat(agent.get(dead).get("reason").getAsString()).isEqualTo("not-fetched");
    assertThat(row("dead")).isEmpty();

    agent.await(worker(agent, "dead", ""), "leading");
    awaitRow("dead", "running 1 0");
  }

  @Test
  void a10_keepsASilentWorkerButNoServiceWhileManyPollsAreLate() {
    AgentProcess own = start("--ttl=5s", "--grace=0s");
    List<String> slow = IntStream.range(0, 60).mapToObj(_ -> worker(own, "slow", "")).toList();
    long startNanos = System.nanoTime();
    Await.until(() -> System.nanoTime() - startNanos > Duration.ofMillis(250).toNanos());
    slow.forEach(it -> own.send("GET", it, "").join());

    String silent = worker(own, "silent", "");
    own.campaign("{'election':'silent'}");

    Await.until(() -> own.output().contains("in 'silent': lost"));
    assertThat(own.get(silent).get("state").getAsString()).isEqualTo("standby");
    own.child().signal("KILL");
  }

  @Test
  void aBlockedWorkerGetsALongerOfferButARestartedOneDoesNot() {
    worker(agent, "loop", "");
    command("jobs", "run", "loop", "--wait=0s");
    Await.until(() -> countLosses("loop") == 1);

    String restarted = agent.post("/v1/workers", "{'job':'loop'}").get("id").getAsString();
    Await.until(() -> countLosses("loop") == 2);
    JsonObject late = agent.get("/v1/candidacies/" + restarted);
    assertThat(late.get("reason").getAsString()).isEqualTo("not-fetched");

    assertThat(agent.post("/v1/workers", "{'job':'loop'}").toString()).contains("gets longer");
  }

  private long countLosses(String job) throws Exception {
    return agent.output().lines().filter(it -> it.contains("'job/" + job + "': lost")).count();
  }

  @Test
  void a8_aRunWhoseReplyWasLostGoesToAnotherWorkerOnlyUnderANewGrant() throws Exception {
    AgentProcess own = start("--ttl=10s", "--grace=10m");
    String options = TRANSACTIONAL + ",'allEffectsFenced':true";
    JsonObject lost = run(own, "lost", worker(own, "lost", options));
    String second = worker(own, "lost", options);
    JsonObject again = own.await(second, "leading");

    assertThat(again.get("token").getAsLong()).isGreaterThan(lost.get("token").getAsLong());
    assertThat(own.output()).containsOnlyOnce("Job 'lost' runs");
    assertThatThrownBy(() -> commit(lost)).hasMessageContaining("is stale");
    own.child().signal("TERM");
    own.await(second, "stopping");
    own.post(second + "/stopped", token(again, ",'error':'asked to stop'"));
    assertThat(own.child().awaitEnd(Duration.ofMinutes(2))).isTrue();
    assertThat(row("lost")).startsWith("retrying 2 0");
    assertThat(show("job/lost").get("history").toString()).contains("\"revoked\"");
    assertThat(show("job/lost").get("holder").isJsonNull()).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          plain   | ""                              | false | unknown 1 0
          again   | ,'onUnknownOutcome':'run-again' | false | retrying 1 0
          retries | ,'maxAttempts':2                | false | retrying 1 0
          signal  | ""                              | true  | retrying 1 0
          once    | ,'onUnknownOutcome':'skip'      | true  | unknown 1 0
          """)
  void j3_repeatsAnInterruptedRunOnlyIfThatIsSafe(
      String job, String options, boolean sawStop, String row) {
    String worker = worker(agent, job, options);
    String body = token(run(agent, job, worker), ",'stopped':true");
    AgentProcess.ok(
        agent.send("POST", worker + "/leave", body, "Incumbent-Saw-Stop", "" + sawStop).join());
    awaitRow(job, row);
  }

  @Test
  void a8_aDeclinedRunIsNotSkipped() {
    String skip = ",'onUnknownOutcome':'skip'";
    String worker = worker(agent, "declined", skip);
    run(agent, "declined", worker);
    agent.post(worker + "/leave", "{'stopped':true,'declined':true}");
    awaitRow("declined", "retrying 1 0");

    worker = worker(agent, "declined", skip);
    agent.post(worker + "/stopped", token(agent.await(worker, "leading"), ",'returned':true"));
    awaitRow("declined", "succeeded 2 0");
  }

  @Test
  void aCompletionThatIsNeverCommittedIsAFailure() throws Exception {
    String worker = worker(agent, "open", TRANSACTIONAL);
    JsonObject run = run(agent, "open", worker);
    try (Connection forgotten = transaction()) {
      execute(forgotten, run, "fence");
      execute(forgotten, run, "complete");
      agent.post(worker + "/stopped", token(run, ",'returned':true"));
      awaitRow("open", "failed 1 1 The job returned, but");
    }
  }

  @Test
  void followsTheNewestLiveWorkersDefinition() {
    String schedule = "SELECT schedule FROM incumbent_job WHERE run = 0 AND job = 'rolling'";
    String older = worker(agent, "rolling", ",'cron':'0 2 29 2 *','zone':'UTC'");
    String newer = worker(agent, "rolling", ",'cron':'0 3 29 2 *','zone':'UTC'");
    Await.until(() -> query(schedule).contains("3 29"));
    assertThat(agent.get(older).get("problem").getAsString()).contains("'rolling' differently");
    assertThat(agent.send("GET", "/health", "").join().body()).contains("job/rolling: workers");
    agent.post(newer + "/leave", "{}");
    Await.until(() -> agent.get(older).get("problem").isJsonNull());
    Await.until(() -> query(schedule).contains("2 29"));
  }

  @Test
  void j7_storesWhatHResolvesToAndPassesTheSchedulesWarningToTheWorker() throws Exception {
    String worker = worker(agent, "invoices", ",'cron':'H H H 2 MON','zone':'UTC'");

    assertThat(query("SELECT schedule FROM incumbent_job WHERE run = 0 AND job = 'invoices'"))
        .contains("54 12 7 2 MON Z");
    assertThat(agent.get(worker).get("problem").getAsString()).contains("either of them");
    assertThat(agent.output()).contains("either of them");
    agent.post(worker + "/leave", "{}");
  }

  @Test
  void showsAServicesErrorWithoutItsPassword() {
    for (int i = 0; i < 3; i++) {
      String service = service(agent, "ship");
      agent.await(service, "leading");
      agent.post(
          service + "/leave",
          "{'stopped':true,'error':'OSError:\\nno postgres://u:Sesame@db/x?key=Sesame'}");
    }
    Await.until(() -> command("show", "ship"), () -> command("show", "ship").contains("FLAPPING"));
    assertThat(command("show", "ship"))
        .containsPattern("last error.*OSError: no")
        .doesNotContain("Sesame");
  }

  @Test
  void onlyARefusedLoginOfAFenceThatHasWorkedIsAnOutage() throws Exception {
    update("CREATE DATABASE rotated");
    update("CREATE ROLE rotated");
    String other = url.replace("/postgres?", "/rotated?");
    command("fence", "create", "--url", other, "--scope", "login", "--election", "login");
    AgentProcess own = start("--ttl=60s", "--fence=own=" + other.replace("=postgres", "=rotated"));
    String campaign = "{'election':'login','fences':['own']}";
    assertRejected(own, campaign, "not permitted to log in");

    try (Connection admin = DriverManager.getConnection(other)) {
      execute(admin, "ALTER ROLE rotated LOGIN; GRANT ALL ON incumbent_fence TO rotated");
      own.await(own.campaign(campaign), "leading");
      assertRejected(own, campaign.replace("login", "unknown"), "does not exist");
      execute(admin, "REVOKE ALL ON incumbent_fence FROM rotated");
      assertRejected(own, campaign, "permission denied for table");
    }

    // This has the same SQL state as the missing privilege.
    update("REVOKE CONNECT ON DATABASE rotated FROM PUBLIC");
    String standby = own.campaign(campaign);
    Await.until(() -> own.get(standby).toString().contains("permission denied for database"));
    assertThat(own.get(standby).get("state").getAsString()).isEqualTo("standby");
    own.child().signal("KILL");
  }

  @Test
  void repeatedFailuresOfAClaimAreOneProblem() throws Exception {
    command("fence", "create", "--url", url, "--scope", "repeat", "--election", "repeat");
    update("CREATE USER viewer; GRANT SELECT ON incumbent_fence TO viewer");
    AgentProcess own = start("--ttl=60s", "--fence=own=" + url.replace("=postgres", "=viewer"));
    String standby = own.campaign("{'election':'repeat','fences':['own']}");
    Await.until(() -> own.get(standby).toString().contains("could not be claimed"));
    String first = own.get(standby).get("problem").getAsString();

    String claims = show("repeat").get("history").toString();
    Await.until(() -> !show("repeat").get("history").toString().equals(claims));
    assertThat(own.get(standby).get("problem").getAsString())
        .isEqualTo(first)
        .doesNotContain("token");
    own.child().signal("KILL");
  }

  private static void assertRejected(AgentProcess at, String campaign, String cause) {
    JsonObject reply = at.await(at.campaign(campaign), "lost");
    assertThat(reply.get("reason").getAsString()).isEqualTo("rejected");
    assertThat(reply.get("problem").getAsString()).contains(cause);
  }

  @Test
  void passesOverADeadStandby() {
    String leader = service(agent, "queue");
    agent.await(leader, "leading");
    String dead = service(agent, "queue");
    Await.until(() -> show("queue").getAsJsonArray("queue").size() == 1);
    String live = service(agent, "queue");
    agent.post(leader + "/leave", "{'stopped':true}");

    agent.await(live, "leading");
    assertThat(agent.get(dead).get("reason").getAsString()).isEqualTo("not-fetched");
    assertThat(command("show", "queue")).contains("did not fetch");
  }

  @Test
  void aJobHasExactlyOneDatabase() throws Exception {
    AgentProcess own = start("--ttl=60s", "--fence=other=" + url + "#schema=second");
    assertThat(own.send("POST", "/v1/workers", "{'job':'two'}").join().body())
        .contains("[db, other]");
    worker(own, "two", ",'database':'db'");
    assertThat(
            own.send("POST", "/v1/workers", "{'job':'two','database':'other'}").join().statusCode())
        .isEqualTo(409);
    assertThat(own.output()).contains("a worker was rejected: database is missing");
    assertThat(own.metrics()).contains("incumbent_problems{problem=\"cannot-start\"} 1");
    own.send("POST", "/v1/workers", "{'job':'z','database':'db','cron':'0 2 * * *','zone':'Mars'}")
        .join();
    assertThat(own.output()).contains("a worker was rejected: zone 'Mars' is unknown");

    JsonObject both =
        own.await(own.campaign("{'election':'both','fences':['db','other']}"), "lost");
    assertThat(both.get("problem").getAsString()).contains("append #name=NAME");
    assertThat(own.send("GET", "/health", "").join().body()).contains("both: rejected");
    own.child().signal("KILL");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "{'job':'a b'}",
        "{'job':'j','cron':'* * * * *'}",
        "{'job':'j','cron':'often','zone':'UTC'}",
        "{'job':'j','cron':'* * * * *','zone':'Mars'}",
        "{'job':'j','database':'other'}",
        "{'job':'j','allEffectsFenced':true}",
        "{'job':'j','transactional':true,'onUnknownOutcome':'skip'}",
        "{'job':'j','maxAttempts':0}",
        "{'job':'j','timeout':5}"
      })
  void rejectsAnInvalidJob(String body) {
    assertThat(agent.send("POST", "/v1/workers", body).join().statusCode()).isEqualTo(400);
  }
}
