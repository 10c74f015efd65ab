package dev.incumbent.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.LeadOptions;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.election.StopSignal.Cause;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What the stop signal does after work that ends by itself. */
class StopSignalTest extends LockFixture {
  private static final LeadOptions LIMITED =
      LeadOptions.every(Duration.ofDays(1)).maxRuntime(Duration.ofHours(1));

  private final CompletableFuture<Cause> stopped = new CompletableFuture<>();

  private StopSignal listen(Leadership leadership) {
    var unused = leadership.stopSignal().asStage().thenAccept(stopped::complete);
    return leadership.stopSignal();
  }

  @Test
  void theEndOfALockWakesAWaiter() throws Exception {
    Holder holder = hold(orders(connect(Duration.ofMinutes(1))), 1);
    StopSignal signal = holder.lock().stopSignal();
    Call<Boolean> waiter = start(() -> signal.await(Duration.ofHours(1))).awaitBlocked();

    holder.finish();

    // Well before the lease's deadline, which would wake it too.
    assertThat(waiter.result()).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(true);
  }

  @Test
  void afterALockOnlyReadingCompletesTheStage() throws Exception {
    StopSignal signal = orders(replica).call(1, LONG, this::listen);
    orders(replica).call(1, LONG, Leadership::token);
    assertThat(stopped).isNotDone();

    assertThat(signal.cause()).contains(Cause.LOST);

    assertThat(Await.answer(stopped)).isEqualTo(Cause.LOST);
  }

  @Test
  void aLeadersCallbackRunsBeforeItsEndAndLeavesNoInterrupt() throws Exception {
    CompletableFuture<Boolean> isClean = new CompletableFuture<>();
    LeaderTask work =
        new LeaderTask() {
          @Override
          public void lead(Leadership leadership) {
            var unused = listen(leadership).asStage().thenRun(Thread.currentThread()::interrupt);
          }

          @Override
          public void ended(Leadership leadership, EndReason reason) {
            isClean.complete(stopped.isDone() && !Thread.interrupted());
          }
        };

    assertThat(Await.answer(replica.lead("job/lookalike", work).finished()))
        .contains(EndReason.RESIGNED);
    assertThat(Await.answer(isClean)).isTrue();
  }

  @Test
  void aBlockedCallbackDoesNotKeepTheElection() throws Exception {
    CompletableFuture<Boolean> succeeded = new CompletableFuture<>();
    replica.lead(
        "mail",
        leadership -> {
          var unused = leadership.stopSignal().asStage().thenRun(succeeded::join);
          coordinator.connect().lead("mail", next -> succeeded.complete(true));
        });

    assertThat(Await.answer(succeeded)).isTrue();
  }

  @Test
  void failedAsynchronousWorkCompletesTheStage() throws Exception {
    replica.leadAsync(
        "mail",
        leadership -> {
          listen(leadership);
          return CompletableFuture.failedStage(new IllegalStateException("planted"));
        });

    assertThat(Await.answer(stopped)).isEqualTo(Cause.LOST);
  }

  @Test
  void aFailedRunWithATimeLimitCompletesTheStage() throws Exception {
    replica.lead(
        "report",
        LIMITED,
        leadership -> {
          listen(leadership);
          throw new IllegalStateException("planted");
        });

    assertThat(Await.answer(stopped)).isEqualTo(Cause.LOST);
  }

  @Test
  void theEndOfALeadershipWakesTheWaiterOfACompletedRun() throws Exception {
    CompletableFuture<Leadership> run = new CompletableFuture<>();
    var candidacy = replica.lead("report", LIMITED, run::complete);
    StopSignal signal = listen(Await.answer(run));
    Await.until(() -> view(run.join().election()).lastRun().isPresent());
    Call<Boolean> waiter = start(() -> signal.await(Duration.ofHours(1)));

    candidacy.close();

    assertThat(waiter.answer()).isTrue();
    assertThat(stopped).isDone();
  }
}
