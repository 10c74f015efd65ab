package dev.incumbent.kit.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.kit.fence.FenceUnderTest.LeaderWrite;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Which rejections end the writer's leadership. */
abstract class RejectionChecks extends ConfirmationChecks {
  @Test
  public final void s3_staleRejectionEndsTheLeadership() throws Exception {
    LeaderWrite leader = leaderWrite();
    ClaimedLeadership old = new ClaimedLeadership(claimed());
    leader.write(old, "in time", () -> {});
    claimed();

    assertStale("the predecessor's write", () -> leader.write(old, "late", () -> {}));

    assertThat(old.cause()).as("the stop signal of the rejected leadership").isPresent();
    assertEffects("in time");
  }

  @Test
  public final void s3_anotherTokenSpaceEndsNoLeadership() throws Exception {
    LeaderWrite leader = leaderWrite();
    Claim old = claimed();
    claimed();
    TokenSpace other = new TokenSpace("another-cluster", old.space().election());
    ClaimedLeadership foreign =
        new ClaimedLeadership(new Claim(other, old.token(), old.grant(), LONG_LEASE));

    assertRejected("another cluster's write", () -> leader.write(foreign, "foreign", () -> {}));

    assertThat(foreign.cause()).as("the stop signal of another cluster's leadership").isEmpty();
  }

  /** The callback's exception may be that of another election, whose tokens can be the same. */
  @Test
  public final void s3_exceptionOfACallbackEndsNoLeadership() throws Exception {
    LeaderWrite leader = leaderWrite();
    ClaimedLeadership current = new ClaimedLeadership(claimed());
    long token = current.token().value();
    AtomicBoolean wasCalled = new AtomicBoolean();
    Runnable callback =
        () -> {
          wasCalled.set(true);
          throw Failure.staleToken("another fence", token, token + 1).toException();
        };

    assertStale(
        "a write whose callback throws",
        () -> {
          leader.write(current, "failed", callback);
          assumeTrue(wasCalled.get(), "skipped for a fence whose writes have no callback");
        });

    assertThat(current.cause()).as("the stop signal of the current leadership").isEmpty();
  }

  /** The callback's exception may be that of an inner lock. */
  @Test
  public final void s3_lossInsideACallbackEndsNoLeadership() throws Exception {
    LeaderWrite leader = ownCheckWrite();
    ClaimedLeadership current = new ClaimedLeadership(claimed());
    AtomicBoolean wasCalled = new AtomicBoolean();
    Runnable callback =
        () -> {
          wasCalled.set(true);
          throw Failure.of(FailureCode.LEADERSHIP_LOST, "an inner lock was lost").toException();
        };

    assertRejected(
        "a write whose callback throws",
        () -> {
          leader.write(current, "failed", callback);
          assumeTrue(wasCalled.get(), "skipped for a fence whose writes have no callback");
        });

    assertThat(current.cause()).as("the stop signal of the outer leadership").isEmpty();
  }

  /** To the writer, a fence below its token has been rolled back. */
  @Test
  public final void s3_rolledBackFenceEndsTheLeadership() throws Exception {
    LeaderWrite leader = ownCheckWrite();
    ClaimedLeadership above = new ClaimedLeadership(withHigherToken(claimed()));

    assertRejected("a write above the fence", () -> leader.write(above, "above", () -> {}));

    assertThat(above.cause()).as("the stop signal of the rejected leadership").isPresent();
  }

  private LeaderWrite ownCheckWrite() {
    assumeTrue(scope().isEndedByOwnCheckOnly(), "skipped for a fence that a callback may end");
    return leaderWrite();
  }

  private LeaderWrite leaderWrite() {
    return required(scope().leaderWrite(), "that does not end stale leaderships");
  }
}
