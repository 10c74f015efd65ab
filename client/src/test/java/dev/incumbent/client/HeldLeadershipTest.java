package dev.incumbent.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.core.session.ClientAction;
import dev.incumbent.core.session.ClockReading;
import dev.incumbent.core.session.RenewedLease;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.election.StopSignal.Cause;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.election.internal.lineage.StartedTasks;
import dev.incumbent.election.internal.lineage.Submission;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.spi.ForwardingLeadership;
import dev.incumbent.testing.Await;
import dev.incumbent.threads.internal.WriteDeadline;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeldLeadershipTest {
  private static final long SECOND = 1_000_000_000;
  private static final Duration MARGIN = Duration.ofSeconds(1);

  private final AtomicLong nanos = new AtomicLong();
  private final AtomicLong wallMillis = new AtomicLong();
  private final Clocks clocks = new Clocks(nanos::get, wallMillis::get);
  private final AtomicInteger seenExpired = new AtomicInteger();
  private final SharedLease cell = new SharedLease(until(10), seenExpired::incrementAndGet);
  private final List<String> givenUp = new ArrayList<>();
  private final HeldLeadership held =
      new HeldLeadership(
          grant(),
          List.of(),
          cell,
          clocks,
          Runnable::run,
          givenUp::add,
          givenUp::add,
          new StartedTasks(Optional::empty, () -> ""));

  private static RenewedLease until(long seconds) {
    return new RenewedLease(new ClockReading(0, 0), seconds * SECOND, OptionalLong.of(500));
  }

  private static ClientAction.Grant grant() {
    return new ClientAction.Grant(
        new TokenSpace("c1", new ElectionName("orders")),
        new CandidateName("a"),
        new FencingToken(3),
        new GrantId(1, 2),
        List.of(),
        List.of(),
        1);
  }

  private void pass(long seconds) {
    nanos.addAndGet(seconds * SECOND);
    wallMillis.addAndGet(seconds * 1_000);
  }

  @Test
  void s7_computesWhatIsLeftWhenAsked() {
    pass(4);
    assertThat(held.remaining()).isEqualTo(Duration.ofSeconds(6));

    pass(6);

    assertThat(held.remaining()).isZero();
    assertThat(held.stopSignal().cause()).contains(Cause.LOST);
    assertThat(seenExpired).hasValue(1);
  }

  @Test
  void s7_aLeaseSeenExpiredIsNeverMoved() {
    pass(10);
    assertThat(held.remaining()).isZero();

    assertThat(cell.move(until(20))).isFalse();

    assertThat(held.remaining()).isZero();
  }

  @Test
  void givingUpEndsOnlyThisLeadershipImmediately() {
    held.giveUp("the fence was rolled back");
    held.giveUp("again");

    assertThat(held.stopSignal().cause()).contains(Cause.LOST);
    assertThatThrownBy(held::requireValid).isInstanceOf(LeadershipLostException.class);
    assertThat(givenUp).containsExactly("the fence was rolled back");
    assertThat(cell.move(until(20))).as("the session's lease continues").isTrue();
  }

  @Test
  void aCallAfterTheStopSignalNamesTheWayToALastCheckpointWhileTheLeaseIsValid() {
    held.stop(Cause.CLOSING);

    assertThatThrownBy(() -> held.call(() -> true))
        .hasMessageContaining("WriterIdentity.of(leadership)")
        .isInstanceOfSatisfying(
            LeadershipLostException.class, e -> assertThat(e.failure().value()).isEqualTo("3"));
    pass(10);
    assertThatThrownBy(() -> held.call(() -> true)).hasMessageEndingWith("has lost its lease");
  }

  @Test
  void movesWithTheLease() {
    pass(9);

    assertThat(cell.move(until(20))).isTrue();

    assertThat(held.remaining()).isEqualTo(Duration.ofSeconds(11));
  }

  @Test
  void aFrozenDeadlineDoesNotMove() {
    held.freeze();
    cell.move(until(20));
    pass(9);
    assertThat(held.remaining()).isEqualTo(Duration.ofSeconds(1));

    pass(1);

    assertThat(held.remaining()).isZero();
    assertThat(seenExpired).hasValue(0);
  }

  @Test
  void aForwardJumpOfTheWallClockEndsItPermanently() {
    wallMillis.addAndGet(501);
    assertThat(held.remaining()).isZero();

    wallMillis.addAndGet(-501);

    assertThat(held.remaining()).isZero();
  }

  @Test
  void s7_aWallClockSetForwardByTheMarginOrBackByAnyAmountCostsNothing() {
    wallMillis.addAndGet(500);
    assertThat(held.remaining()).isEqualTo(Duration.ofSeconds(10));

    wallMillis.addAndGet(-86_400_000);

    assertThat(held.remaining()).isEqualTo(Duration.ofSeconds(10));
    assertThat(held.stopSignal().cause()).isEmpty();
    assertThat(seenExpired).hasValue(0);
  }

  @Test
  void s7_whatTheWallClockGainedAddsUpUntilARenewalIsAnswered() {
    wallMillis.addAndGet(300);
    assertThat(held.remaining()).isPositive();
    cell.move(new RenewedLease(clocks.read(), 10 * SECOND, OptionalLong.of(500)));
    wallMillis.addAndGet(300);
    assertThat(held.remaining()).as("counted from the renewal").isPositive();

    wallMillis.addAndGet(300);

    assertThat(held.remaining()).isZero();
  }

  @Test
  void s7_aSuspendedMachineLosesItsLeadershipAlthoughItsMonotonicClockPaused() {
    wallMillis.addAndGet(3_600_000);

    assertThatThrownBy(held::requireValid).isInstanceOf(LeadershipLostException.class);
    assertThatThrownBy(() -> held.call(() -> 5)).isInstanceOf(LeadershipLostException.class);
    assertThat(held.stopSignal().cause()).contains(Cause.LOST);
  }

  @Test
  void isInJeopardyFromHalfTimeToTheDeadlineUnlessARenewalIsAnswered() {
    pass(4);
    assertThat(held.inJeopardy()).isFalse();
    pass(1);
    assertThat(held.inJeopardy()).isTrue();

    cell.move(new RenewedLease(clocks.read(), 15 * SECOND, OptionalLong.of(500)));
    assertThat(held.inJeopardy()).isFalse();
    pass(5);
    assertThat(held.inJeopardy()).isTrue();
    pass(5);

    assertThat(held.inJeopardy()).as("over, not in jeopardy").isFalse();
  }

  @Test
  void rejectsCallsAfterTheStopSignal() throws Exception {
    assertThat(held.<Integer>call(() -> 5)).isEqualTo(5);

    held.stop(Cause.HANDOVER);

    assertThat(held.remaining()).isPositive();
    assertThatThrownBy(() -> held.call(() -> 5))
        .isInstanceOf(LeadershipLostException.class)
        .hasMessageContaining("3");
  }

  @Test
  void keepsTheFirstCauseAndEndsWithTheLast() {
    held.stop(Cause.CLOSING);
    held.stop(Cause.LOST);

    assertThat(held.stopSignal().cause()).contains(Cause.CLOSING);
    assertThat(held.remaining()).isZero();
  }

  @Test
  void waitsForTheSignalOnlyUntilTheTimeout() throws Exception {
    assertThat(held.stopSignal().await(Duration.ofMillis(1))).isFalse();

    held.stop(Cause.CLOSING);

    assertThat(held.stopSignal().await(Duration.ofDays(1))).isTrue();
  }

  @Test
  void aThreadHasTheLeadershipUnderWhichItWorks() throws Exception {
    List<Runnable> wrapped = new ArrayList<>();
    List<Optional<Leadership>> seen = new ArrayList<>();

    held.call(() -> {
      seen.add(CurrentLeadership.find());
      wrapped.add(CurrentLeadership.wrap(() -> seen.add(CurrentLeadership.find())));
      return seen;
    });
    seen.add(CurrentLeadership.find());
    wrapped.getFirst().run();
    seen.add(CurrentLeadership.find());

    assertThat(seen)
        .containsExactly(Optional.of(held), Optional.empty(), Optional.of(held), Optional.empty());
  }

  @Test
  void aWrappedTaskRunsInlineUnderATestDoubleWithoutAGrant() throws Exception {
    Class<?>[] type = {Leadership.class};
    Leadership mock =
        (Leadership) Proxy.newProxyInstance(type[0].getClassLoader(), type, (_, _, _) -> null);

    Optional<Leadership> seen =
        CurrentLeadership.call(
            mock, () -> CurrentLeadership.wrapCallable(CurrentLeadership::find).call());

    assertThat(seen).containsSame(mock);
  }

  @Test
  void anExecutorBindsItsOwnTasksAlsoAfterTheEnd() throws Exception {
    ExecutorService pool = Executors.newSingleThreadExecutor();
    ExecutorService bound = held.executor(pool);
    nanos.set(11 * SECOND);

    assertThat(held.remaining()).isZero();
    assertThat(bound.submit(CurrentLeadership::find).get()).contains(held);
    assertThat(bound.submit(() -> held.call(() -> 1))).failsWithin(Duration.ofMinutes(1));
    assertThat(pool.submit(CurrentLeadership::find).get()).isEmpty();
    bound.shutdown();
    assertThat(pool.isShutdown()).isTrue();
  }

  @Test
  void aPropagationRestoresTheThreadOnceAndOnlyOnThatThread() {
    CurrentLeadership.Propagation outer = CurrentLeadership.propagate(held);
    CurrentLeadership.Propagation hidden = CurrentLeadership.propagate(null);
    assertThat(CurrentLeadership.find()).isEmpty();
    hidden.close();
    assertThat(CompletableFuture.runAsync(outer::close, work -> new Thread(work).start()))
        .failsWithin(Duration.ofMinutes(1))
        .withThrowableThat()
        .withCauseInstanceOf(IllegalStateException.class);
    assertThat(CurrentLeadership.find()).contains(held);
    outer.close();
    hidden.close();
    assertThat(CurrentLeadership.find()).isEmpty();
  }

  @Test
  void s3_aTaskWhoseSubmitterHasNoLeadershipRemembersTheOneThatWrappedItsExecutor()
      throws Exception {
    List<List<Leadership>> seen = new ArrayList<>();
    Runnable task =
        () -> {
          assertThat(CurrentLeadership.find()).isEmpty();
          seen.add(Lineage.current().leaderships());
        };
    Executor pool = Runnable::run;
    Executor wrapped = held.call(() -> CurrentLeadership.wrap(pool));

    CurrentLeadership.wrap(pool).execute(task);
    wrapped.execute(task);
    CurrentLeadership.runDetached(() -> wrapped.execute(task));

    assertThat(seen).containsExactly(List.of(), List.of(held), List.of());
  }

  @ParameterizedTest
  @CsvSource({"hand-over, 5", "shutdown, 20", "closed by the starter, 20", "drain bound, 3"})
  void s3_waitsForATaskUntilItsBound(String end, long seconds) throws Exception {
    cell.move(until(60));
    switch (end) {
      case "hand-over" -> held.stop(Cause.HANDOVER);
      case "closed by the starter" -> held.endsAs(EndReason.CLOSED, "");
      default -> held.stop(Cause.CLOSING);
    }
    if (end.equals("drain bound")) {
      held.startDrain(Cause.CLOSING, Optional.of(Duration.ofSeconds(4)), MARGIN);
    }
    Submission task = CurrentLeadership.call(held, Lineage::capture).submit();
    task.discardWhen(() -> nanos.addAndGet(SECOND / 2) < 0);

    held.drain(() -> {});

    assertThat(nanos.get()).isEqualTo(seconds * SECOND);
    task.discard();
  }

  @Test
  void s3_doesNotWaitForATaskAfterALoss() throws Exception {
    Submission task = held.call(Lineage::capture).submit();
    held.stop(Cause.LOST);

    Await.answer(CompletableFuture.runAsync(() -> held.drain(() -> {})));
    task.discard();
  }

  @Test
  void s3_endsWritesOneMarginBeforeTheDeadlineAtTheSignal() {
    pass(2);
    held.startDrain(Cause.CLOSING, Optional.empty(), MARGIN);
    cell.move(until(60));

    assertThat(held.drainWaitNanos(SECOND)).isEqualTo(7 * SECOND);
    pass(7);
    assertThat(held.drainWaitNanos(8 * SECOND)).isZero();
    assertThat(held.remaining()).isEqualTo(Duration.ofSeconds(51));
  }

  @Test
  void s3_theDefaultDrainBoundOfCloseDoesNotEndATasksWrite() throws Exception {
    Submission task = held.call(Lineage::capture).submit();
    held.startDrain(Cause.CLOSING, Optional.empty(), MARGIN);
    held.stop(Cause.CLOSING);

    held.drain(task::discard);
    assertThat(held.drainWaitNanos(0)).isEqualTo(Long.MAX_VALUE);
    held.startDrain(Cause.WITHDRAWN, Optional.empty(), MARGIN);

    assertThat(held.drainWaitNanos(0)).isEqualTo(9 * SECOND);
  }

  @Test
  void s3_reservesAtMostAQuarterOfTheDrainBound() {
    held.startDrain(Cause.HANDOVER, Optional.of(Duration.ofSeconds(2)), MARGIN);

    assertThat(held.drainWaitNanos(0)).isEqualTo(3 * SECOND / 2);
  }

  @Test
  void s3_keepsTheLongWaitWithoutADrainBound() {
    held.signalStop(Cause.CLOSING);
    held.startDrain(Cause.HANDOVER, Optional.empty(), MARGIN);

    assertThat(held.drainWaitNanos(0)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void s3_followsTheEarliestDrainBound() {
    Optional<Duration> configured = Optional.of(Duration.ofSeconds(20));
    held.startDrain(Cause.UNHEALTHY, configured, MARGIN);
    pass(1);
    held.startDrain(Cause.CLOSING, configured, MARGIN);
    assertThat(held.drainWaitNanos(0)).isEqualTo(18 * SECOND);

    held.startDrain(Cause.WITHDRAWN, configured, MARGIN);
    assertThat(held.drainWaitNanos(0)).isEqualTo(8 * SECOND);
  }

  @Test
  void s3_leavesALastCheckpointTimeToBeSent() {
    held.startDrain(Cause.CLOSING, Optional.of(Duration.ofSeconds(5)), MARGIN);

    pass(4);
    assertThat(held.drainWaitNanos(0)).isEqualTo(SECOND / 2);
    pass(1);
    assertThat(held.drainWaitNanos(0)).isEqualTo(Long.MAX_VALUE);
    assertThat(held.drainWaitNanos(SECOND)).as("the write before it").isNegative();
  }

  /** Spring's methods and jobs with a time limit write through such a view. */
  @Test
  void s3_appliesTheDrainBoundToAViewOfTheLeadership() {
    var view =
        new ForwardingLeadership(held) {
          @Override
          public StopSignal stopSignal() {
            return granted.stopSignal();
          }

          @Override
          public <T> T call(Callable<T> work) throws Exception {
            return granted.call(work);
          }
        };
    held.startDrain(Cause.CLOSING, Optional.empty(), MARGIN);

    WriteDeadline deadline = WriteDeadline.ofLease(WriterIdentity.of(view).remaining());

    assertThat(deadline.drainLeftNanos()).isEqualTo(9 * SECOND);
  }
}
