package dev.incumbent.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.LeadOptions;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.election.StopSignal.Cause;
import dev.incumbent.election.internal.FencedLeadership;
import dev.incumbent.spi.ForwardingLeadership;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the stop signal does after work that ends by itself. */
@Isolated // Some tests delay the timer that all locks share.
class StopSignalTest extends LockFixture {
  private static final LeadOptions LIMITED =
      LeadOptions.every(Duration.ofDays(1)).maxRuntime(Duration.ofHours(1));

  private final CompletableFuture<Cause> stopped = new CompletableFuture<>();

  private StopSignal listen(Leadership leadership) {
    var _ = leadership.stopSignal().asStage().thenAccept(stopped::complete);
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

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aCheckThatIsUnderWayDoesNotTakeTheReleaseForALoss(int keys) throws Exception {
    List<Long> locked = LongStream.rangeClosed(1, keys).boxed().toList();
    DelayedCheck outer = new DelayedCheck(hold(outerLocks(), 1).lock());

    Leadership lock =
        CurrentLeadership.call(
            outer, () -> orders(replica).callAll(locked, LONG, outer::awaitCheck));

    assertNoStopAfterTheCheck(lock, outer);
  }

  private Locks outerLocks() {
    return Locks.builder(replica, "customers").sweep(false).build();
  }

  private void assertNoStopAfterTheCheck(Leadership released, DelayedCheck check) throws Exception {
    try {
      Await.until(() -> released.remaining().isZero());
    } finally {
      check.proceed.complete(true);
    }
    Await.answer(CompletableFuture.supplyAsync(() -> true, LockAttempt.TIMER));
    // The first cause is kept, so this shows whether the check has set one.
    ((FencedLeadership) released).signalStop(Cause.UNHEALTHY);
    assertThat(Await.answer(released.stopSignal().asStage())).isEqualTo(Cause.UNHEALTHY);
  }

  /** An outer leadership that delays the lock timer's check, as the scheduler can. */
  private static final class DelayedCheck extends ForwardingLeadership {
    private final Thread caller = Thread.currentThread();
    private final CompletableFuture<Boolean> begun = new CompletableFuture<>();
    private final CompletableFuture<Boolean> proceed =
        new CompletableFuture<Boolean>().completeOnTimeout(true, 1, TimeUnit.MINUTES);

    DelayedCheck(Leadership granted) {
      super(granted);
    }

    Leadership awaitCheck(Leadership lock) throws Exception {
      Await.answer(begun);
      return lock;
    }

    @Override
    public Duration remaining() {
      if (Thread.currentThread() != caller) {
        begun.complete(true);
        proceed.join();
      }
      return granted.remaining();
    }

    @Override
    public StopSignal stopSignal() {
      return granted.stopSignal();
    }

    @Override
    public <T> T call(Callable<T> work) throws Exception {
      return granted.call(work);
    }
  }

  @Test
  void aLeadersCallbackRunsBeforeItsEndAndLeavesNoInterrupt() throws Exception {
    CompletableFuture<Boolean> isClean = new CompletableFuture<>();
    LeaderTask work =
        new LeaderTask() {
          @Override
          public void lead(Leadership leadership) {
            var _ = listen(leadership).asStage().thenRun(Thread.currentThread()::interrupt);
          }

          @Override
          public void ended(Leadership leadership, EndReason reason) {
            isClean.complete(stopped.isDone() && !Thread.interrupted());
          }
        };

    CampaignConfig service =
        CampaignConfig.of(new ElectionName("job/lookalike"), new CandidateName("a")).build();
    assertThat(Await.answer(replica.coordinator().campaign(service, work).finished()))
        .contains(EndReason.RESIGNED);
    assertThat(Await.answer(isClean)).isTrue();
  }

  @Test
  void aBlockedCallbackDoesNotKeepTheElection() throws Exception {
    CompletableFuture<Boolean> succeeded = new CompletableFuture<>();
    replica.lead(
        "mail",
        leadership -> {
          var _ = leadership.stopSignal().asStage().thenRun(succeeded::join);
          coordinator.connect().lead("mail", _ -> succeeded.complete(true));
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
