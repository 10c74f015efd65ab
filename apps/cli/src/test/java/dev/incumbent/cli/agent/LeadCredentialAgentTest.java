package dev.incumbent.cli.agent;

import static dev.incumbent.cli.agent.AgentDatabaseContract.execute;
import static dev.incumbent.cli.agent.AgentDatabaseContract.token;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.cli.dev.LocalCluster;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An agent on the built-in cluster, with a credential that permits only {@code lead}. */
@Tag("postgresql")
final class LeadCredentialAgentTest {
  private static ChildProcesses children;
  private static PostgresServer postgres;
  private static String uri;
  private static AgentProcess agent;

  @BeforeAll
  static void start(@TempDir Path pki, @TempDir Path directory) throws Exception {
    Path credential = pki.resolve("shop.pem");
    succeed(CommandLineRun.of("certs", "init", pki.toString()));
    succeed(
        CommandLineRun.of(
            "certs", "issue", "shop", "--ca=" + pki, "--lead=shop", "--out=" + credential));
    children = new ChildProcesses(directory);
    postgres = PostgresServer.begin();
    List<String> vm = List.of("-XX:TieredStopAtLevel=1");
    LocalCluster cluster = new LocalCluster(children, vm, Ports.free(1), Ports.free(1), directory);
    cluster.credential(pki.resolve("node.pem"));
    cluster.startAll();
    uri = "incumbent://" + cluster.address(0) + "?credential=" + credential;
    agent =
        AgentProcess.start(
            children,
            Ports.free(),
            "--coordinator=" + uri,
            "--fence=db=" + postgres.url(),
            "--ttl=8s");
  }

  @AfterAll
  static void stop() throws Exception {
    children.close();
    postgres.stop();
  }

  private static String succeed(CommandLineRun run) {
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run.out();
  }

  private static String command(String... arguments) {
    return succeed(CommandLineRun.at(uri, arguments));
  }

  private static String worker(String job) {
    String body =
        "{'job':'%s','cron':'* * * * * *','zone':'UTC','transactional':true,'allEffectsFenced':true}";
    return "/v1/candidacies/"
        + agent.post("/v1/workers", body.formatted(job)).get("id").getAsString();
  }

  @Test
  void a6_revokesASilentServiceAndRecordsItsSuccessorsError() {
    command("fence", "create", "--url=" + postgres.url(), "--scope=shop", "--election=shop");
    String campaign = "{'election':'shop','fences':['db'],'allEffectsFenced':true,'announce':true}";
    agent.await(agent.campaign(campaign), "leading");
    String successor = agent.campaign(campaign);
    agent.await(successor, "leading");
    agent.post(successor + "/leave", "{'stopped':true,'error':'KeyError: sku'}");

    Await.until(() -> command("show", "shop").contains("KeyError: sku"));
    assertThat(command("show", "shop", "--json")).contains("\"revoked\"");
  }

  @Test
  void a6_revokesASilentWorkerAndRepeatsItsRun() throws Exception {
    JsonObject silent = agent.await(worker("shop.invoice"), "leading").getAsJsonObject("run");
    String second = worker("shop.invoice");
    JsonObject again = agent.await(second, "leading");
    try (Connection connection = DriverManager.getConnection(postgres.url())) {
      connection.setAutoCommit(false);
      execute(connection, again, "fence");
      execute(connection, again, "complete");
      connection.commit();
    }
    agent.post(second + "/leave", token(again, ",'stopped':true,'returned':true"));

    silent.addProperty("attempt", 2);
    assertThat(again.get("run")).isEqualTo(silent);
    assertThat(command("show", "job/shop.invoice", "--json")).contains("\"revoked\"");
  }

  @Test
  void aWorkerLearnsThatItsJobIsNotPermitted() {
    String worker = worker("payroll");
    Await.until(
        () -> agent.get(worker).toString(),
        () -> agent.get(worker).get("problem").toString().contains("job/payroll"));
    agent.post(worker + "/leave", "{}");
  }
}
