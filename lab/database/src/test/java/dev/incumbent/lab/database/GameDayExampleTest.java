package dev.incumbent.lab.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.spring.LeaderOnly;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Runs the example of the page on game days, with that page's SQL and check command. */
@Tag("postgresql")
@Tag("long")
@Timeout(300)
class GameDayExampleTest {
  private static final Path PAGE = Path.of("../../docs/operations/game-days.md");
  private static final Path JAR = Path.of("../../apps/cli/target/incumbent.jar").toAbsolutePath();

  @TempDir Path directory;

  private final List<Process> processes = new ArrayList<>();
  private PostgresServer server;

  @EnableAutoConfiguration
  @EnableScheduling
  static class LedgerApplication {
    private final JdbcTemplate jdbc;

    LedgerApplication(JdbcTemplate jdbc) {
      this.jdbc = jdbc;
    }

    public static void main(String[] arguments) {
      SpringApplication.run(LedgerApplication.class, arguments);
    }

    @Scheduled(fixedDelay = 1)
    @LeaderOnly("ledger")
    void append() throws InterruptedException {
      long token = CurrentLeadership.find().orElseThrow().token().value();
      Thread.sleep(1000);
      jdbc.update("INSERT INTO ledger (token) VALUES (?)", token);
    }
  }

  @AfterEach
  void stop() throws Exception {
    processes.forEach(Process::destroyForcibly);
    server.destroy();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theCheckPassesOnlyWithTheFence(boolean fenced) throws Exception {
    server = PostgresServer.begin();
    String source = "src/test/java/" + getClass().getName().replace('.', '/') + ".java";
    assertThat(Files.readString(Path.of(source))).contains(fromPage("```java\n(.*?)```").indent(4));
    String admin = server.url(server.port());
    new JdbcTemplate(new DriverManagerDataSource(admin)).execute("CREATE DATABASE shop");
    String url = admin.replace("/postgres?", "/shop?");
    JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(url));
    jdbc.execute("CREATE TABLE " + fromPage("a table `(.*?)`"));
    Files.writeString(directory.resolve("check.sql"), fromPage("```sql\n(.*?)```"));
    for (String name : List.of("a", "b")) {
      start(
          name,
          System.getProperty("java.class.path"),
          LedgerApplication.class.getName(),
          "--spring.config.name=none",
          "--spring.main.web-application-type=none",
          "--spring.datasource.url=" + url,
          "--incumbent.coordinator=datasource",
          "--incumbent.fenced=" + fenced);
    }
    Await.until(() -> jdbc.queryForObject("SELECT count(*) > 0 FROM ledger", Boolean.class));
    Await.until("the standby campaigns", () -> gameday(url) == 0);

    int exitCode =
        gameday(
            url,
            "--yes",
            "--allowance=5s",
            "--html=" + Path.of("target/game-day-fenced-" + fenced + ".html").toAbsolutePath());

    String report = Files.readString(directory.resolve("report"));
    assertThat(exitCode).as(report).isEqualTo(fenced ? 0 : 1);
    assertThat(report).contains(fenced ? "verdict  clean\n" : "verdict  violated: DATA\n");
    assertThat(report.contains("ERROR:  stale write")).isEqualTo(!fenced);
  }

  private int gameday(String url, String... more) throws Exception {
    List<String> arguments =
        new ArrayList<>(List.of("dev.incumbent.cli.Main", "gameday", "split-brain-attempt"));
    arguments.addAll(List.of("--election=ledger", "--coordinator=" + url));
    arguments.addAll(List.of("--check", fromPage("--check '(.*?)'")));
    arguments.addAll(List.of(more));
    return start("report", JAR.toString(), arguments.toArray(String[]::new)).waitFor();
  }

  private Process start(String log, String classPath, String... arguments) throws Exception {
    List<String> command = Deployment.javaCommand(classPath);
    command.addAll(List.of(arguments));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(log).toFile());
    builder
        .environment()
        .putAll(Map.of("PGHOST", "127.0.0.1", "PGPORT", "" + server.port(), "PGUSER", "postgres"));
    Process process = builder.start();
    processes.add(process);
    return process;
  }

  private static String fromPage(String regex) throws Exception {
    return Pattern.compile(regex, Pattern.DOTALL)
        .matcher(Files.readString(PAGE))
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }
}
