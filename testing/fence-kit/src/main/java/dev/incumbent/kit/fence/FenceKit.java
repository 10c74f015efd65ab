package dev.incumbent.kit.fence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.kit.fence.FenceUnderTest.PassedWrites;
import dev.incumbent.kit.fence.FenceUnderTest.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/**
 * The conformance tests for a fence. Extend this class, return your fence from {@link #fence()},
 * and run it with JUnit 5.
 *
 * <pre>
 * class MyFenceTest extends FenceKit {
 *   &#64;Override
 *   protected FenceUnderTest fence() {
 *     MyScope scope = MyScope.createNew(SPACE);
 *     return FenceUnderTest.of(SPACE, scope::newFence, scope::write, scope::committed);
 *   }
 * }
 * </pre>
 *
 * <p>The checks cover S-3 and S-4 as far as they depend on the store, and the store's part of S-1
 * (an equal token from another grant, and another token space). Those of L-11 are skipped unless
 * the fence is a {@link dev.incumbent.fencing.ConfirmingFence}. Each check's name starts with its
 * rule. Checks cannot be overridden. If the fence does not support an operation, omit it from the
 * {@link FenceUnderTest}, and the checks that need it are reported as skipped.
 *
 * <p>Not covered: durability (S-8), the store's own failover, and interleavings inside the store
 * other than those that {@link FenceUnderTest#halfWrites} and {@link FenceUnderTest#pausesClaims}
 * expose. Test these in your adapter.
 *
 * <p>Timing: one write pauses for 100 ms, and eight writers race for {@link
 * FenceUnderTest#racedFor}. The checks wait up to {@link FenceUnderTest#patience} for expected
 * events, and watch a claim for forbidden effects for {@value #WATCH_MILLIS} ms.
 */
public abstract class FenceKit extends RaceChecks {
  private static final long WATCH_MILLIS = 200;
  private static final Duration SHORT_LEASE = Duration.ofMillis(20);
  private static final int RACES = 5;
  private static final int RACING_CLAIMS = 4;
  private static final int RACING_WRITERS = 3;

  /** A claim waits for, or aborts, a write that has passed its check but is not yet applied. */
  @Test
  public final void s3_claimDealsWithTheWriteThatPassedItsCheck() throws Exception {
    Claim old = claimed();
    Step half = halfWrite(old, "half-way");
    Claim current = granted();
    Future<?> claiming = runAsync(() -> claim(current));
    PassedWrites policy = scope().passedWrites().orElseThrow();
    if (policy == PassedWrites.ENDED) {
      await("a claim that aborts the write that blocks it", claiming);
    } else {
      watchClaim(claiming);
    }
    boolean overtook = claiming.isDone();
    Set<String> atTheClaim = scope().effects();
    boolean tookEffect = takesEffect(half);
    await("the claim", claiming);
    Set<String> expected = tookEffect ? Set.of("half-way") : Set.of();
    assertThat(scope().effects())
        .as("the effects of a write that passed its check before the claim")
        .isEqualTo(overtook ? atTheClaim : expected);
    write(current, "of the new leader");
  }

  /**
   * A write may outlast the lease that it started with, if that is renewed. Here the same short
   * time always remains.
   */
  @Test
  public final void s4_writeLastsAsLongAsItsLeadership() throws Exception {
    Claim current = claimed();
    Claim renewed = new Claim(current.space(), current.token(), current.grant(), () -> SHORT_LEASE);
    Step half = halfWrite(renewed, "slow");
    TimeUnit.MILLISECONDS.sleep(5 * SHORT_LEASE.toMillis());
    assertThat(takesEffect(half)).as("a valid leader's write that paused took effect").isTrue();
  }

  /** A claim with an older token does not disturb the current leader's writes. */
  @Test
  public final void s3_lateClaimDisturbsNobody() throws Exception {
    Claim late = granted();
    Claim current = claimed();
    assertUndisturbed(current, () -> assertStale("a late claim", () -> claim(late)));
  }

  /** Another grant's claim with the same token does not disturb the current leader's writes. */
  @Test
  public final void s3_equalClaimOfAnotherGrantDisturbsNobody() throws Exception {
    Claim current = claimed();
    assertUndisturbed(
        current, () -> assertStale("a copied claim", () -> claim(withSameToken(current))));
  }

  /** Repeating its own claim does not disturb the current leader's writes. */
  @Test
  public final void s3_repeatedClaimDisturbsNobody() throws Exception {
    Claim current = claimed();
    assertUndisturbed(current, () -> claim(current));
  }

  /** The warm-up, {@code rehearse()}, neither raises the fence nor disturbs the leader's writes. */
  @Test
  public final void s3_rehearsalDisturbsNobodyAndClaimsNothing() throws Exception {
    Claim current = claimed();
    assertUndisturbed(current, () -> scope().open().rehearse());
  }

  /**
   * A claim whose lease expires just after it starts does not disturb the current leader's writes.
   */
  @Test
  public final void s3_claimThatExpiresMeanwhileDisturbsNobody() throws Exception {
    Claim current = claimed();
    AtomicInteger reads = new AtomicInteger();
    Supplier<Duration> remaining =
        () -> reads.incrementAndGet() == 1 ? LONG_LEASE.get() : Duration.ZERO;
    assertUndisturbed(
        current,
        () ->
            assertThat(assertRejected("a claim", () -> claim(forged(current, 1, remaining))))
                .isInstanceOf(LeadershipLostException.class));
  }

  /** Of several concurrent claims, the one with the largest token wins. */
  @Test
  public final void s3_largestOfRacingClaimsStands() throws Exception {
    for (int race = 1; race <= RACES; race++) {
      List<Claim> grants = new ArrayList<>();
      for (int i = 0; i < RACING_CLAIMS; i++) {
        grants.add(granted());
      }
      Claim largest = grants.get(RACING_CLAIMS - 1);
      CyclicBarrier start = new CyclicBarrier(RACING_CLAIMS);
      List<CompletableFuture<Void>> claims =
          grants.stream().map(grant -> runAsync(() -> claimOrStale(grant, start))).toList();
      for (Future<?> claim : claims) {
        await("a racing claim", claim);
      }
      write(largest, "winner " + race);
      String effect = "loser " + race;
      for (Claim smaller : grants.subList(0, RACING_CLAIMS - 1)) {
        assertBothTokens(assertStale("a loser", () -> write(smaller, effect)), smaller, largest);
      }
    }
  }

  /** No write of the former leader is applied after the successor's claim has returned. */
  @Test
  public final void s3_nothingOfTheOldLandsAfterTheClaim() throws Exception {
    for (int race = 1; race <= RACES; race++) {
      RacingWriters writers = new RacingWriters(this, scope()::write, claimed(), "race " + race);
      for (int i = 1; i <= RACING_WRITERS; i++) {
        writers.start(i);
      }
      writers.awaitFirstWrites();
      claimed();
      Set<String> atTheClaim = scope().effects();
      writers.awaitAll();
      writers.assertNoLateWrite(atTheClaim, scope().effects());
    }
  }

  private void assertUndisturbed(Claim current, Step claim) throws Exception {
    if (scope().halfWrite().isEmpty()) {
      claim.run();
    } else {
      Step half = halfWrite(current, "half-way");
      Future<?> claiming = runAsync(claim);
      watchClaim(claiming);
      half.run();
      await("the claim", claiming);
    }
    write(current, "afterwards");
    assertThat(scope().effects())
        .as("the writes of the undisturbed leader")
        .containsAll(scope().halfWrite().map(_ -> Set.of("half-way")).orElse(Set.of()))
        .contains("afterwards");
  }

  private void claimOrStale(Claim claim, CyclicBarrier start) throws Exception {
    start.await();
    try {
      claim(claim);
    } catch (StaleTokenException _) {
      // A claim with a larger token came first.
    }
  }

  private static boolean takesEffect(Step half) {
    try {
      half.run();
      return true;
    } catch (Exception _) {
      return false;
    }
  }

  /** Gives the claim time to have a forbidden effect. The caller checks its result later. */
  private static void watchClaim(Future<?> future) throws Exception {
    try {
      future.get(WATCH_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException | ExecutionException _) {
      // The claim is still waiting, or was rejected.
    }
  }
}
