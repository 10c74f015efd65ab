package dev.incumbent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Candidacy;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An interrupt flag that was set before a close does not shorten its wait. */
@Timeout(20)
final class InterruptedCloseTest {
  private enum Closed {
    CANDIDACY,
    INCUMBENT,
    INCUMBENT_WITH_A_SUPPLIED_COORDINATOR,
    COORDINATOR
  }

  private final Replicas replicas = new Replicas();
  private final Incumbent owner = replicas.add("a", Duration.ofMinutes(1));
  private final CountDownLatch started = new CountDownLatch(1);
  private final CountDownLatch mayReturn = new CountDownLatch(1);

  @AfterEach
  void close() {
    mayReturn.countDown();
    replicas.close();
  }

  @ParameterizedTest
  @EnumSource
  void waitsForTheWorkAndRestoresTheFlag(Closed what) throws Exception {
    Incumbent incumbent = incumbent(what);
    Candidacy candidacy =
        incumbent.lead(
            "relay",
            _ -> {
              started.countDown();
              mayReturn.await();
            });
    Await.until(started);

    assertWaits(closer(what, incumbent, candidacy));
  }

  @ParameterizedTest
  @EnumSource
  void returnsImmediatelyToTheWorkItself(Closed what) throws Exception {
    Incumbent incumbent = incumbent(what);
    CompletableFuture<Runnable> closer = new CompletableFuture<>();
    CompletableFuture<Boolean> flag = new CompletableFuture<>();

    Candidacy candidacy =
        incumbent.lead("relay", _ -> flag.complete(runInterrupted(closer.join())));
    closer.complete(closer(what, incumbent, candidacy));

    assertThat(Await.answer(flag)).isTrue();
  }

  @Test
  void waitsForAHealthObserver() throws Exception {
    var observation =
        owner
            .coordinator()
            .observeHealth(_ -> {
              started.countDown();
              Await.until(() -> mayReturn.getCount() == 0);
            });
    Await.until(started);

    assertWaits(observation::close);
  }

  private void assertWaits(Runnable close) throws Exception {
    CompletableFuture<Boolean> flag = new CompletableFuture<>();
    Thread closing = new Thread(() -> flag.complete(runInterrupted(close)));
    closing.start();
    // A thread whose flag is set cannot stay in a wait.
    Await.until(() ->
        flag.isDone() || (closing.getState() == Thread.State.WAITING && !closing.isInterrupted()));
    assertThat(flag).isNotDone();
    mayReturn.countDown();
    assertThat(Await.answer(flag)).isTrue();
  }

  /** Returns whether the flag is set afterwards. */
  private static boolean runInterrupted(Runnable close) {
    Thread.currentThread().interrupt();
    close.run();
    return Thread.currentThread().isInterrupted();
  }

  private Incumbent incumbent(Closed what) {
    return what == Closed.INCUMBENT_WITH_A_SUPPLIED_COORDINATOR
        ? Incumbent.with(owner.coordinator())
        : owner;
  }

  private static Runnable closer(Closed what, Incumbent incumbent, Candidacy candidacy) {
    return switch (what) {
      case CANDIDACY -> candidacy::close;
      case INCUMBENT, INCUMBENT_WITH_A_SUPPLIED_COORDINATOR -> incumbent::close;
      case COORDINATOR -> incumbent.coordinator()::close;
    };
  }
}
