package dev.incumbent.kit.fence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.kit.fence.FenceUnderTest.HalfWrite;
import dev.incumbent.kit.fence.FenceUnderTest.Step;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.opentest4j.TestAbortedException;

/** The fixture of the checks: one fence per check, and helper methods. */
abstract class FenceFixture {
  /** The remaining time of a lease that never expires during a check. */
  static final Supplier<Duration> LONG_LEASE = () -> Duration.ofSeconds(60);

  private FenceUnderTest fence;

  /** Creates a fence in a new, unclaimed scope. Called once per check. */
  protected abstract FenceUnderTest fence() throws Exception;

  @BeforeEach
  public final void openFence() throws Exception {
    fence = fence();
  }

  @AfterEach
  public final void closeFence() throws Exception {
    if (fence != null) { // Null if fence() skipped the check.
      fence.close();
    }
  }

  final FenceUnderTest scope() {
    return fence;
  }

  /** Returns a new grant without claiming it. */
  final Claim granted() throws Exception {
    return fence.grant(LONG_LEASE);
  }

  /** Returns a new grant that has been claimed through its own handle. */
  final Claim claimed() throws Exception {
    Claim claim = granted();
    claim(claim);
    return claim;
  }

  final void claim(Claim claim) throws Exception {
    fence.open().claim(claim);
  }

  /** Returns a forged grant with the same token. */
  static Claim withSameToken(Claim claim) {
    return forged(claim, 0, claim.remaining());
  }

  /** Returns a forged grant with the next token. */
  static Claim withHigherToken(Claim claim) {
    return forged(claim, 1, claim.remaining());
  }

  static Claim forged(Claim claim, long above, Supplier<Duration> remaining) {
    FencingToken token = new FencingToken(claim.token().value() + above);
    return new Claim(claim.space(), token, new GrantId(9, 9), remaining);
  }

  final void write(Claim writer, String effect) throws Exception {
    fence.write(writer, effect);
  }

  final void assertEffects(String... effects) throws Exception {
    assertThat(fence.effects()).as("the applied writes").containsExactlyInAnyOrder(effects);
  }

  /** Asserts that the step fails with a code that means "not applied", and returns the failure. */
  static IncumbentException assertRejected(String what, Step step) throws Exception {
    try {
      step.run();
    } catch (IncumbentException e) {
      assertThat(e.code().surelyNotApplied())
          .as("%s was rejected with %s, which must mean that it was not applied", what, e.code())
          .isTrue();
      return e;
    }
    throw new AssertionError(what + " was not rejected");
  }

  /** Asserts that the step is rejected as stale, and not for another reason. */
  static StaleTokenException assertStale(String what, Step step) throws Exception {
    IncumbentException rejection = assertRejected(what, step);
    assertThat(rejection).as("the exception for " + what).isInstanceOf(StaleTokenException.class);
    return (StaleTokenException) rejection;
  }

  static void assertBothTokens(StaleTokenException rejection, Claim offered, Claim highWater) {
    assertThat(rejection.failure().value()).as("token offered").isEqualTo(text(offered));
    assertThat(rejection.failure().allowed()).as("high-water token").isEqualTo(text(highWater));
  }

  /** Returns the capability, or skips the check with a reason if the fence lacks it. */
  static <T> T required(Optional<T> capability, String without) {
    return capability.orElseThrow(() -> new TestAbortedException("skipped for a fence " + without));
  }

  /** Pauses a write after its check, and returns the action that completes it. */
  final Step halfWrite(Claim writer, String effect) throws Exception {
    HalfWrite halves = required(scope().halfWrite(), "whose check and effect are one atomic step");
    return halves.begin(writer, effect);
  }

  /** Runs the step on a separate thread, which is not joined after the check. */
  static CompletableFuture<Void> runAsync(Step step) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    Thread thread =
        new Thread(
            () -> {
              try {
                step.run();
                done.complete(null);
              } catch (Throwable t) {
                done.completeExceptionally(t);
              }
            },
            "fence-kit");
    thread.setDaemon(true);
    thread.start();
    return done;
  }

  /** Waits for the future up to the configured timeout, and rethrows its failure. */
  final void await(String what, Future<?> future) throws Exception {
    try {
      future.get(fence.patience().toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new AssertionError(what + " did not complete within " + fence.patience(), e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Exception cause) {
        throw cause;
      }
      throw new AssertionError(what + " failed", e.getCause());
    }
  }

  private static String text(Claim claim) {
    return claim.token().toString();
  }
}
