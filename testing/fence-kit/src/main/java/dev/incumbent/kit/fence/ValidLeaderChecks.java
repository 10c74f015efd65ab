package dev.incumbent.kit.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.kit.fence.FenceUnderTest.LeaderWrite;
import dev.incumbent.kit.fence.FenceUnderTest.Write;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** A fence serves a leader for as long as its lease is valid, and no longer. All are opt-in. */
abstract class ValidLeaderChecks extends RejectionChecks {
  private static final Duration RENEWED_LEASE = Duration.ofMillis(20);
  private static final Duration DEPOSED_AFTER = Duration.ofMillis(500);

  @Test
  public final void s4_writeWaitsForASlowStoreWhileItsLeaseIsRenewed() throws Exception {
    Write slow = required(scope().slowWrite(), "whose store cannot be slowed down");

    slow.write(withLease(claimed(), () -> RENEWED_LEASE), "slow");

    assertEffects("slow");
  }

  /** The lease ends long before its deadline, so a timeout that was taken from it is too long. */
  @Test
  public final void s7_writeStopsWaitingWhenItsLeaseEnds() throws Exception {
    Write unanswered = required(scope().unansweredWrite(), "whose store cannot be silenced");
    Claim current = claimed();
    long endNanos = System.nanoTime() + DEPOSED_AFTER.toNanos();
    AtomicBoolean sawTheEnd = new AtomicBoolean();
    Supplier<Duration> lease =
        () -> {
          if (System.nanoTime() - endNanos < 0) {
            return LONG_LEASE.get();
          }
          sawTheEnd.set(true);
          return Duration.ZERO;
        };

    var writing = runAsync(() -> unanswered.write(withLease(current, lease), "unanswered"));

    assertThatThrownBy(() -> await("a write whose lease has ended", writing))
        .isInstanceOf(IncumbentException.class);
    assertThat(sawTheEnd).as("the write noticed the end of its lease").isTrue();
  }

  @Test
  public final void s5_lastCheckpointIsAppliedAfterTheStopSignal() throws Exception {
    LeaderWrite checkpoint = checkpoint();
    ClaimedLeadership stopping = new ClaimedLeadership(claimed());
    stopping.askToStop();

    checkpoint.write(stopping, "checkpoint", () -> {});

    assertEffects("checkpoint");
  }

  /** No successor has claimed the fence, so only the lease can prevent this write. */
  @Test
  public final void s7_lastCheckpointIsRejectedAfterTheLoss() throws Exception {
    LeaderWrite checkpoint = checkpoint();
    ClaimedLeadership lost = new ClaimedLeadership(claimed());
    lost.askToStop();
    lost.giveUp("the lease has ended");

    assertThat(assertRejected("a late checkpoint", () -> checkpoint.write(lost, "late", () -> {})))
        .isInstanceOf(LeadershipLostException.class);
    assertEffects();
  }

  /** Otherwise a standby looks healthy until the failover. */
  @Test
  public final void s4_preFlightCheckReportsAFenceThatCannotBeClaimed() throws Exception {
    Fence broken = required(scope().misconfigured(), "without a pre-flight check").open();
    assertRejected("a claim through the misconfigured handle", () -> broken.claim(granted()));

    assertThatThrownBy(broken::rehearse, "the pre-flight check").isInstanceOf(Exception.class);
  }

  private static Claim withLease(Claim claim, Supplier<Duration> lease) {
    return new Claim(claim.space(), claim.token(), claim.grant(), lease);
  }

  private LeaderWrite checkpoint() {
    return required(scope().checkpoint(), "that takes no write after the stop signal");
  }
}
