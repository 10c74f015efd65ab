package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.testing.PostgresServer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Prints what an idle application with 20 daily jobs on PostgreSQL costs: with the starter, and
 * with {@code @Scheduled} and none of our classes. The two start alternately, and their last
 * processes then idle side by side for a minute. It is not part of the build.
 *
 * <pre>
 * mvn -pl spring/boot3 -am test -Dtest=IdleCostMeasurement \
 * -Dsurefire.failIfNoSpecifiedTests=false -Dincumbent.measure=STARTS
 * </pre>
 */
@EnabledIfSystemProperty(named = "incumbent.measure", matches = "[1-9]")
final class IdleCostMeasurement {
  /** The dependencies of Boot's JDBC starter, and the driver. */
  private static final String LIBRARIES =
      "/(spring-(boot|boot-autoconfigure|aop|beans|context|core|expression|jcl|jdbc|tx)|HikariCP"
          + "|postgresql|logback-\\w+|slf4j-api|jul-to-slf4j|jakarta.annotation-api"
          + "|micrometer-(observation|commons))-\\d[^/]*jar$";

  private static final String STARTER =
      "/cron-utils-|/(api|core|client|spring/common|(coordinators|fences)/jdbc"
          + "|recipes/(incumbent|jobs|shards|locks|micrometer))/target/";

  private static final String SOURCE =
      """
      package idle;

      @org.springframework.boot.autoconfigure.EnableAutoConfiguration
      @org.springframework.scheduling.annotation.EnableScheduling
      public class App {
        public static void main(String[] arguments) throws Exception {
          var context = org.springframework.boot.SpringApplication.run(App.class, arguments);
          context.getBean(javax.sql.DataSource.class).getConnection().close();
          do {
            System.out.println("threads " + Thread.getAllStackTraces().size());
          } while (System.in.read() >= 0);
          System.exit(0);
        }
        %s
      }
      """;

  private final List<Process> processes = new ArrayList<>();

  @TempDir Path directory;

  @Test
  @Timeout(600)
  void measures() throws Exception {
    PostgresServer server =
        PostgresServer.begin(List.of("shared_preload_libraries=pg_stat_statements"));
    try {
      compare(server.url());
    } finally {
      processes.forEach(Process::destroyForcibly);
      server.destroy();
    }
  }

  private void compare(String url) throws Exception {
    JdbcTemplate sql = new JdbcTemplate(new DriverManagerDataSource(url));
    sql.execute("CREATE EXTENSION pg_stat_statements");
    List<Application> applications =
        List.of(
            new Application(
                "plain", LIBRARIES, "@org.springframework.scheduling.annotation.Scheduled("),
            new Application(
                "incumbent",
                LIBRARIES + "|" + STARTER,
                "@dev.incumbent.spring.ClusterJob(name = \"job%1$d\", "));
    applications.forEach(it -> sql.execute("CREATE DATABASE " + it.name));
    for (int i = 0; i < Integer.getInteger("incumbent.measure"); i++) {
      for (Application application : applications) {
        application.restart(url);
      }
    }
    sql.execute("SELECT pg_stat_statements_reset()");
    applications.forEach(it -> it.cpuBeforeIdleMillis = it.cpuMillis());
    TimeUnit.MINUTES.sleep(1);
    for (Application it : applications) {
      System.out.printf(
          "%s: CPU of each start %s ms; an idle minute takes %d ms of CPU and %d statements; %d connections; %s%n",
          it.name,
          it.startMillis,
          it.cpuMillis() - it.cpuBeforeIdleMillis,
          sql.queryForObject(
              "SELECT coalesce(sum(calls), 0) FROM pg_stat_statements JOIN pg_database ON oid = dbid WHERE datname = ?",
              Long.class,
              it.name),
          sql.queryForObject(
              "SELECT count(*) FROM pg_stat_activity WHERE datname = ? AND backend_type = 'client backend'",
              Long.class,
              it.name),
          it.threads());
    }
    JdbcTemplate jobs = new JdbcTemplate(new DriverManagerDataSource(urlOf(url, "incumbent")));
    assertThat(jobs.queryForObject("SELECT count(*) FROM incumbent_job", Long.class)).isEqualTo(20);
  }

  private static String urlOf(String url, String database) {
    return url.replaceFirst("(:\\d+/)\\w*", "$1" + database);
  }

  private final class Application {
    final String name;
    final String classPath;
    final List<Long> startMillis = new ArrayList<>();
    long cpuBeforeIdleMillis;
    Process process;

    Application(String name, String entries, String annotation) throws IOException {
      this.name = name;
      Path classes = Files.createDirectory(directory.resolve(name));
      classPath =
          Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
              .filter(Pattern.compile(entries).asPredicate())
              .collect(Collectors.joining(File.pathSeparator, classes + File.pathSeparator, ""));
      String method = annotation + "cron = \"0 %1$d %2$d * * *\") public void job%1$d() {}";
      int hour = LocalTime.now().plusHours(12).getHour();
      String methods =
          IntStream.range(0, 20)
              .mapToObj(i -> method.formatted(i, hour))
              .collect(Collectors.joining("\n"));
      Path file = Files.writeString(classes.resolve("App.java"), SOURCE.formatted(methods));
      String[] arguments = {"-proc:none", "-cp", classPath, "-d", "" + classes, "" + file};
      assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    }

    void restart(String url) throws IOException, InterruptedException {
      if (process != null) {
        process.getOutputStream().close();
        process.waitFor();
      }
      process =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-cp",
                  classPath,
                  "idle.App",
                  "--spring.datasource.url=" + urlOf(url, name),
                  "--incumbent.coordinator=datasource")
              .redirectErrorStream(true)
              .start();
      processes.add(process);
      readThreads();
      // A start includes what it leaves to background threads.
      TimeUnit.SECONDS.sleep(5);
      startMillis.add(cpuMillis());
    }

    long cpuMillis() {
      return process.info().totalCpuDuration().orElseThrow().toMillis();
    }

    String threads() throws IOException {
      process.getOutputStream().write('\n');
      process.getOutputStream().flush();
      return readThreads();
    }

    private String readThreads() {
      List<String> log = new ArrayList<>();
      return process
          .inputReader()
          .lines()
          .peek(log::add)
          .filter(it -> it.startsWith("threads "))
          .findFirst()
          .orElseThrow(() -> new AssertionError(name + " ended:\n" + String.join("\n", log)));
    }
  }
}
