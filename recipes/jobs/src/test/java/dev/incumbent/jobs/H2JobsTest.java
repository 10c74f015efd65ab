package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.Lineage;
import dev.incumbent.testing.Await;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("h2")
class H2JobsTest extends JobControlContract {
  @Override
  String newDatabase() {
    return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;TIME ZONE=Asia/Kolkata";
  }

  @ParameterizedTest
  @CsvSource({
    "returns, 1, SUCCEEDED, true",
    "throws, 1, FAILED, true",
    "throws, 2, RETRYING, false",
    "times out, 1, FAILED, false",
    "is cancelled, 1, FAILED, false"
  })
  void s3_aTaskOutlivesOnlyARunThatHasComeToItsOwnEnd(
      String end, int attempts, RunState state, boolean isStored) throws Exception {
    Jobs jobs = replica("a");
    CompletableFuture<Runnable> late = new CompletableFuture<>();
    CompletableFuture<Leadership> leadership = new CompletableFuture<>();
    JobDefinition job = DAILY.maxAttempts(attempts).backoff(Duration.ofMinutes(10));
    jobs.schedule(
        end.equals("times out") ? job.timeout(Duration.ofMillis(500)) : job,
        run -> {
          leadership.complete(run.leadership());
          late.complete(Lineage.capture().bindScheduled(() -> writeLate(jobs), false));
          if (end.equals("throws")) {
            throw new IllegalStateException("planted");
          } else if (!end.equals("returns")) {
            new CountDownLatch(1).await();
          }
        });
    setClock(day(1));
    Runnable task = Await.answer(late);
    if (end.equals("is cancelled")) {
      assertThat(jobs.cancel("daily")).isTrue();
    }
    awaitRun(jobs, "daily", day(1), state);
    Await.until(() -> leadership.join().remaining().isZero());

    Throwable rejection = catchThrowable(task::run);

    assertThat(effects()).hasSize(isStored ? 1 : 0);
    if (!isStored) {
      assertThat(rejection).hasMessageContainingAll("job/daily", "runDetached");
    }
  }

  @Test
  void s3_aRetryStartsAfterTheTasksOfTheFailedAttempt() throws Exception {
    Jobs jobs = replica("a");
    CompletableFuture<Runnable> queued = new CompletableFuture<>();
    CompletableFuture<List<String>> seenByRetry = new CompletableFuture<>();
    jobs.schedule(
        DAILY.maxAttempts(2),
        run -> {
          if (queued.complete(queued.isDone() ? () -> {} : Lineage.carry(() -> writeLate(jobs)))) {
            throw new IllegalStateException("planted");
          }
          seenByRetry.complete(effects());
        });
    setClock(day(1));
    awaitRun(jobs, "daily", day(1), RunState.RETRYING);

    Await.answer(queued).run();

    assertThat(Await.answer(seenByRetry)).containsExactly("late");
  }

  private static void writeLate(Jobs jobs) {
    try {
      write(jobs.dataSource(), "late");
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void anEarlierInterruptDoesNotShortenClose() throws Exception {
    Jobs jobs = replica("a");
    Thread closing = Thread.currentThread();
    CountDownLatch started = new CountDownLatch(1);
    AtomicBoolean closes = new AtomicBoolean();
    jobs.schedule(
        DAILY,
        run -> {
          started.countDown();
          Await.until(() -> closes.get() && !closing.isInterrupted());
        });
    setClock(day(1));
    Await.until(started);

    closing.interrupt();
    closes.set(true);
    jobs.close();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(jobs.history("daily", 1))
        .extracting(RunRecord::state)
        .containsExactly(RunState.SUCCEEDED);
  }
}
