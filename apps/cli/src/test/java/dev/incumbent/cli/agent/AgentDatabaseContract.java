package dev.incumbent.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.Ports;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.Await;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The agent's SQL and its jobs, on a real database that is also the coordinator. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class AgentDatabaseContract {
  /** What the servers allow, so that a few runs are a notable part of it. */
  static final int MAX_CONNECTIONS = 50;

  StoreServer server;
  ChildProcesses children;
  String url;
  AgentProcess agent;

  protected abstract StoreServer begin() throws Exception;

  @BeforeAll
  void startAll(@TempDir Path directory) throws Exception {
    server = begin();
    url = server.url();
    children = new ChildProcesses(directory);
    agent = start("--ttl=60s", "--grace=10m");
    update("CREATE TABLE effect (name VARCHAR(100))");
  }

  @AfterAll
  void stopAll() throws Exception {
    children.close();
    server.stop();
  }

  AgentProcess start(String ttl, String option) {
    return AgentProcess.start(
        children, Ports.free(), "--coordinator=" + url, "--fence=db=" + url, ttl, option);
  }

  String command(String... arguments) {
    CommandLineRun run = CommandLineRun.at(url, arguments);
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run.out();
  }

  Connection transaction() throws SQLException {
    Connection connection = DriverManager.getConnection(url);
    connection.setAutoCommit(false);
    return connection;
  }

  void update(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url)) {
      execute(connection, sql);
    }
  }

  static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      assertThat(statement.execute(sql)).as("returns rows").isFalse();
    }
  }

  static void execute(Connection connection, JsonObject reply, String step) throws SQLException {
    for (JsonElement sql :
        reply.getAsJsonObject("sql").getAsJsonObject("db").getAsJsonArray(step)) {
      assertThat(sql.getAsString()).doesNotContainPattern("[%?:{}\\\\\\P{ASCII}]|\\$\\d");
      execute(connection, sql.getAsString());
    }
  }

  String query(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url)) {
      return query(connection, sql);
    }
  }

  static String query(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      return rows.next() ? rows.getString(1) : "";
    }
  }

  String service(AgentProcess at, String election) {
    command("fence", "create", "--url", url, "--scope", election, "--election", election);
    return at.campaign(
        "{'election':'%s','fences':['db'],'allEffectsFenced':true,'announce':true}"
            .formatted(election.replace("'", "\\u0027")));
  }

  /** Registers a worker, sends heartbeats until its job is stored, and returns its path. */
  String worker(AgentProcess at, String job, String options) {
    JsonObject reply = at.post("/v1/workers", "{'job':'" + job + "'" + options + "}");
    String path = "/v1/candidacies/" + reply.get("id").getAsString();
    Await.until(() -> at.get(path).has("id") && at.output().contains("Job '" + job + "' runs"));
    return path;
  }

  /** Requests a run while the worker polls, and returns the reply that carries it. */
  JsonObject run(AgentProcess at, String job, String worker) {
    CompletableFuture<String> request =
        CompletableFuture.supplyAsync(() -> command("jobs", "run", job, "--wait=0s"));
    JsonObject reply = at.await(worker, "leading");
    request.join();
    return reply;
  }

  /** The first run's state, attempts, failures and detail. */
  String row(String job) throws SQLException {
    return query(
        "SELECT CONCAT_WS(' ', state, attempts, failures, detail) FROM incumbent_job WHERE run = 1 AND job = '"
            + job
            + "'");
  }

  void awaitRow(String job, String start) {
    String[] last = {""};
    Await.until(() -> start + ", but is " + last[0], () -> (last[0] = row(job)).startsWith(start));
  }

  static String token(JsonObject reply, String more) {
    return "{'token':" + reply.get("token") + more + "}";
  }

  @Test
  void a7_aSuccessorEndsAFencedTransactionAndRejectsTheNext() throws Exception {
    String election = "100% o'clock? :é $1 $incumbent$ {token}";
    String first = service(agent, election);
    JsonObject old = agent.await(first, "leading");
    try (Connection open = transaction();
        Connection idle = transaction();
        Connection late = transaction()) {
      execute(idle, old, "fence");
      execute(open, old, "fence");
      execute(open, "INSERT INTO effect VALUES ('stale')");
      agent.post(first + "/leave", "{'stopped':true}");
      JsonObject current = agent.await(service(agent, election), "leading");

      assertThatThrownBy(open::commit).isInstanceOf(SQLException.class);
      assertThatThrownBy(idle::commit).isInstanceOf(SQLException.class);
      assertThatThrownBy(() -> execute(late, old, "fence")).hasMessageContaining("is stale");
      late.rollback();
      execute(late, current, "fence");
      late.commit();
    }
    assertThat(query("SELECT COUNT(*) FROM effect WHERE name = 'stale'")).isEqualTo("0");
  }

  @Test
  void a7_noWriteCommitsAfterAnAbort() throws Exception {
    JsonObject reply = agent.await(service(agent, "abort"), "leading");
    try (Connection connection = DriverManager.getConnection(url)) {
      execute(connection, "BEGIN");
      execute(connection, "INSERT INTO effect VALUES ('aborted')");
      var unused = catchThrowable(() -> execute(connection, reply, "abort"));
      assertThatThrownBy(() -> execute(connection, "INSERT INTO effect VALUES ('aborted')"))
          .isInstanceOf(SQLException.class);
      execute(connection, "COMMIT");

      unused = catchThrowable(() -> execute(connection, reply, "abort"));
      execute(connection, "INSERT INTO effect VALUES ('autocommit is unaffected')");
    }
    assertThat(query("SELECT COUNT(*) FROM effect WHERE name = 'aborted'")).isEqualTo("0");
  }

  /** Whether the write commits, if the caller ignores every error. */
  boolean commitsAfterwards(Connection connection, String name) throws SQLException {
    for (String sql : List.of("INSERT INTO effect VALUES ('" + name + "')", "COMMIT")) {
      var _ = catchThrowable(() -> execute(connection, sql));
    }
    return !query("SELECT name FROM effect WHERE name = '" + name + "'").isEmpty();
  }

  /** Sends the statements as a driver does that prepares them on a MySQL or MariaDB server. */
  static void prepare(Connection connection, JsonObject reply, String step) throws SQLException {
    for (JsonElement sql :
        reply.getAsJsonObject("sql").getAsJsonObject("db").getAsJsonArray(step)) {
      execute(connection, "PREPARE one FROM '" + sql.getAsString().replace("'", "''") + "'");
      execute(connection, "EXECUTE one");
    }
  }

  @Test
  void namesMaxConcurrentRunsIfRunsExhaustTheConnections() throws Exception {
    AgentProcess own = start("--ttl=60s", "--max-concurrent-runs=5");
    List<String> workers = new ArrayList<>();
    List<JsonObject> runs = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      workers.add(worker(own, "many" + i, ""));
      runs.add(run(own, "many" + i, workers.get(i)));
    }
    String sixth = worker(own, "many5", "");
    command("jobs", "run", "many5", "--wait=0s");
    assertThat(own.get(sixth + "?while=standby&waitMillis=3000").get("state").getAsString())
        .isEqualTo("standby");
    own.post(sixth + "/leave", "{'stopped':true}");

    List<Connection> open = new ArrayList<>();
    try {
      while (catchThrowable(() -> open.add(transaction())) == null) {
        assertThat(open).hasSizeLessThan(MAX_CONNECTIONS + 2);
      }
      own.post(workers.getFirst() + "/stopped", token(runs.getFirst(), ",'error':'no connection'"));
      Await.until(() -> own.output().contains("no connection (The database is running out"));
      assertThat(own.get(workers.getFirst()).get("problem").getAsString())
          .contains("--max-concurrent-runs");
    } finally {
      for (Connection connection : open) {
        connection.close();
      }
      own.child().signal("KILL");
    }
  }

  @Test
  void aServiceKeepsItsTokenWhileRunsHoldAllConnections() throws Exception {
    AgentProcess own = start("--ttl=8s", "--grace=0s");
    command("fence", "create", "--url", url, "--scope", "kept", "--election", "kept");
    String service = own.campaign("{'election':'kept','fences':['db']}");
    JsonElement token = own.await(service, "leading").get("token");
    List<Connection> runs = new ArrayList<>();
    try {
      // For more than two leases, the runs take every connection that becomes free.
      long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(18);
      for (int refused = 0; refused < 10 || System.nanoTime() < endNanos; ) {
        if (catchThrowable(() -> runs.add(transaction())) != null) {
          // The elections of other work compete with the renewals for the agent's connections.
          own.campaign("{'election':'rival%d'}".formatted(refused++ % 10));
          own.get(service + "?while=leading&waitMillis=200");
        }
        assertThat(runs).hasSizeLessThan(MAX_CONNECTIONS + 2);
        JsonObject reply = own.get(service);
        assertThat(reply.get("state").getAsString()).as(own.output()).isEqualTo("leading");
        assertThat(reply.get("token")).isEqualTo(token);
      }
    } finally {
      for (Connection connection : runs) {
        connection.close();
      }
      own.child().signal("KILL");
    }
  }

  /** The privileges on the fence's table that the reference lists. */
  abstract String fencePrivileges();

  @Test
  void theFenceNeedsOnlyTheDocumentedPrivileges() throws Exception {
    JsonObject reply = agent.await(service(agent, "modest"), "leading");
    String clause = url.contains("postgresql") ? "PASSWORD" : "IDENTIFIED BY";
    update("CREATE USER modest " + clause + " 'not-to-be-shown'");
    update("GRANT " + fencePrivileges() + " ON incumbent_fence TO modest");
    try (Connection connection =
        DriverManager.getConnection(url.replaceFirst("user=\\w+", "user=modest"))) {
      connection.setAutoCommit(false);
      execute(connection, reply, "fence");
    }
  }

  @Test
  void a7_theFenceRejectsAutocommitAndAMissingRow() throws Exception {
    JsonObject reply = agent.await(service(agent, "auto"), "leading");
    try (Connection connection = DriverManager.getConnection(url)) {
      execute(connection, "BEGIN");
      execute(connection, reply, "fence");
      execute(connection, "COMMIT");
      assertThatThrownBy(() -> execute(connection, reply, "fence"))
          .isInstanceOf(SQLException.class)
          .hasMessageContaining("transaction");

      update("DELETE FROM incumbent_fence WHERE scope = 'auto'");
      connection.setAutoCommit(false);
      assertThatThrownBy(() -> execute(connection, reply, "fence"))
          .hasMessageContaining("is stale");
    }
  }

  @Test
  void retriesAScheduledRunWithTheSameKey() throws Exception {
    String worker =
        worker(agent, "mail", ",'cron':'* * * * * *','zone':'UTC','backoffMillis':1,'catchUp':99");
    JsonObject first = agent.await(worker, "leading");
    agent.post(worker + "/stopped", token(first, ",'error':'ValueError: boom'"));
    JsonObject second = agent.await(worker, "leading");
    try (Connection connection = transaction()) {
      execute(connection, second, "fence");
      assertThatThrownBy(() -> execute(connection, first, "fence"))
          .hasMessageContaining("is stale");
    }
    agent.post(worker + "/leave", token(second, ",'stopped':true,'returned':true"));

    first.getAsJsonObject("run").addProperty("attempt", 2);
    assertThat(second.get("run")).isEqualTo(first.get("run"));
    awaitRow("mail", "succeeded 2 1 ValueError: boom");
  }

  @Test
  void onlyPostgresqlHasTransactionalJobs() {
    HttpResponse<String> reply =
        agent.send("POST", "/v1/workers", "{'job':'atomic','transactional':true}").join();
    assertThat(reply.statusCode()).isEqualTo(url.contains("postgresql") ? 200 : 400);
  }
}
