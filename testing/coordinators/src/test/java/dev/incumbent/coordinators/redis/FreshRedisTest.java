package dev.incumbent.coordinators.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.coordinators.run.RunnableJar;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.locks.LockTimeoutException;
import dev.incumbent.locks.Locks;
import dev.incumbent.locks.NamedLock;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import dev.incumbent.testing.ServerProgram;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.ds.PGSimpleDataSource;

/** The wait after a start of Redis delays calls and runs, and fails or skips none. */
@Tag("redis")
final class FreshRedisTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"0, no", "0, yes", "2, no"})
  void aLocksWaitStartsAfterItAndAfterARestart(int seconds, String persists) throws Exception {
    Duration wait = Duration.ofSeconds(seconds);
    try (RedisServer server = RedisServer.started(ServerProgram.REDIS, "appendonly " + persists);
        Incumbent incumbent = Incumbent.connect(server.url());
        Incumbent other = Incumbent.connect(server.url())) {
      NamedLock lock = Locks.builder(incumbent, "report").buildNamed();
      NamedLock rival = Locks.builder(other, "report").candidate("rival").buildNamed();
      assertThat(call(lock, wait)).isEqualTo("ran");

      long startNanos = System.nanoTime();
      var _ =
          lock.call(
              Duration.ofSeconds(5),
              _ ->
                  assertThatThrownBy(() -> call(rival, wait))
                      .isInstanceOf(LockTimeoutException.class));
      assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isLessThan(wait.plusSeconds(4));

      Await.until(() -> server.text("HGET", "incumbent:election:report", "holder").isEmpty());
      server.crashAndRestart();
      assertThat(call(lock, wait)).isEqualTo("ran");
    }
  }

  private static String call(NamedLock lock, Duration wait) throws InterruptedException {
    return lock.call(wait, _ -> "ran");
  }

  @Test
  void aJobThatIsDueMeanwhileRunsLate() throws Exception {
    PostgresServer database = PostgresServer.begin();
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(database.url());
    CompletableFuture<Instant> ran = new CompletableFuture<>();
    try (RedisServer server = RedisServer.started(ServerProgram.REDIS);
        Incumbent incumbent = Incumbent.connect(server.url());
        Jobs jobs = Jobs.builder(incumbent, FencedDataSource.of(source)).build()) {
      ZonedDateTime due =
          ZonedDateTime.now(ZoneOffset.UTC).plusSeconds(4).truncatedTo(ChronoUnit.SECONDS);
      String cron = due.format(DateTimeFormatter.ofPattern("s m H '* * *'"));
      jobs.schedule(
          JobDefinition.of("daily", cron, ZoneOffset.UTC), run -> ran.complete(run.scheduledFor()));
      assertThat(Await.answer(ran)).isEqualTo(due.toInstant());
    } finally {
      database.destroy();
    }
  }

  @Test
  void runWaitsBeyondItsLimitAndSaysWhy() throws Exception {
    try (RedisServer server = RedisServer.started(ServerProgram.VALKEY)) {
      RunnableJar.Answer run =
          RunnableJar.run(
              directory,
              List.of(),
              "run",
              "report",
              "--wait",
              "0s",
              "--coordinator",
              server.url(),
              "--",
              "echo",
              "it ran");
      assertThat(run.exitCode()).as(run.text()).isZero();
      assertThat(run.text()).contains("it ran").containsOnlyOnce("has just started");
    }
  }

  @Test
  void doctorWaitsBeyondItsTimeout() throws Exception {
    try (RedisServer server = RedisServer.started(ServerProgram.REDIS)) {
      RunnableJar.Answer doctor =
          RunnableJar.run(
              directory,
              List.of(),
              "doctor",
              "--ttl",
              "15s",
              "--timeout",
              "5s",
              "--coordinator",
              server.url());
      assertThat(doctor.exitCode()).as(doctor.text()).isZero();
    }
  }
}
