package dev.incumbent.kit.fence;

import static dev.incumbent.kit.fence.FaultyFence.that;

import dev.incumbent.fencing.Claim;
import dev.incumbent.kit.fence.FenceUnderTest.PassedWrites;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Fences that mishandle concurrent claims and writes. */
final class RaceFaults {
  private RaceFaults() {}

  static List<FaultyFence> all() {
    return Stream.of(ofPassedWrites(), ofIneffectiveClaims(), ofOrder())
        .flatMap(List::stream)
        .toList();
  }

  /** Faults in handling writes that have passed their check. */
  private static List<FaultyFence> ofPassedWrites() {
    return List.of(
        that(
            "lets new writes overtake a waiting claim",
            StarvesClaims::new,
            "l1_claimSucceedsAgainstABusyFormerLeader"),
        that(
            "ignores the write that passed its check",
            IgnoresPassedWrites::new,
            "s3_claimDealsWithTheWriteThatPassedItsCheck"),
        that(
            "declares that it waits for writes, but does not",
            DoesNotWait::new,
            "s3_claimDealsWithTheWriteThatPassedItsCheck"),
        that(
            "declares that it aborts writes, but waits for them",
            WaitsInstead::new,
            "s3_claimDealsWithTheWriteThatPassedItsCheck"));
  }

  /** Faults in which a claim that changes nothing aborts writes. */
  private static List<FaultyFence> ofIneffectiveClaims() {
    return List.of(
        that(
            "aborts writes for a late claim",
            AbortsForLateClaims::new,
            "s3_lateClaimDisturbsNobody"),
        that(
            "aborts writes for a copied claim",
            AbortsForEqualTokens::new,
            "s3_equalClaimOfAnotherGrantDisturbsNobody"),
        that(
            "aborts writes for a repeated claim",
            AbortsForRepeatedClaims::new,
            "s3_repeatedClaimDisturbsNobody"),
        that(
            "aborts writes for a claim that expires meanwhile",
            AbortsForExpiredClaims::new,
            "s3_claimThatExpiresMeanwhileDisturbsNobody"));
  }

  /** Faults in the order of concurrent operations. */
  private static List<FaultyFence> ofOrder() {
    return List.of(
        that(
            "lets the last of racing claims win",
            LastClaimWins::new,
            "s3_largestOfRacingClaimsStands"),
        that(
                "applies a write after a claim that followed its check",
                WritesLate::new,
                "s3_nothingOfTheOldLandsAfterTheClaim")
            .andSometimesDetectedBy(FaultyFence.LONG_RACE));
  }

  private static final class IgnoresPassedWrites extends MemoryFence {
    @Override
    void resolvePassedWrites(Claim claim) {
      requireTime(claim);
    }
  }

  private static final class DoesNotWait extends MemoryFence {
    DoesNotWait() {
      super(PassedWrites.AWAITED);
    }

    @Override
    void resolvePassedWrites(Claim claim) {
      requireTime(claim);
    }
  }

  private static final class WaitsInstead extends MemoryFence {
    @Override
    void abortPassedWrites() {}
  }

  private static final class AbortsForLateClaims extends MemoryFence {
    @Override
    void requireNewer(Claim claim) {
      if (claim.token().value() < storage.token) {
        abortPassedWrites();
      }
      super.requireNewer(claim);
    }
  }

  private static final class AbortsForEqualTokens extends MemoryFence {
    @Override
    void requireNewer(Claim claim) {
      if (claim.token().value() == storage.token) {
        abortPassedWrites();
      }
      super.requireNewer(claim);
    }
  }

  private static final class AbortsForRepeatedClaims extends MemoryFence {
    @Override
    void repeat() {
      abortPassedWrites();
    }
  }

  private static final class AbortsForExpiredClaims extends MemoryFence {
    @Override
    void resolvePassedWrites(Claim claim) throws InterruptedException {
      abortPassedWrites();
      super.resolvePassedWrites(claim);
    }
  }

  /** Compares with a token that it read earlier, and lets the larger claim commit first. */
  private static final class LastClaimWins extends MemoryFence {
    private static final long RENDEZVOUS_MILLIS = 50;

    private int racing;
    private long largest;

    @Override
    void resolvePassedWrites(Claim claim) throws InterruptedException {
      requireTime(claim);
      abortPassedWrites();
      racing++;
      largest = Math.max(largest, claim.token().value());
      storage.notifyAll();
      long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RENDEZVOUS_MILLIS);
      while (mustWait(claim) && end - System.nanoTime() > 0) {
        storage.wait(1);
      }
      racing--;
    }

    private boolean mustWait(Claim claim) {
      return racing < 2 || (claim.token().value() < largest && storage.token < largest);
    }
  }

  /** Checks, pauses, and then writes whether or not a claim has intervened. */
  private static final class WritesLate extends MemoryFence {
    private static final long PAUSE_MILLIS = 20;

    private final CountDownLatch never = new CountDownLatch(1);

    @Override
    void write(Claim writer, String effect) {
      synchronized (storage) {
        check(writer);
      }
      pause();
      synchronized (storage) {
        apply(effect);
      }
    }

    private void pause() {
      try {
        never.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static final class StarvesClaims extends MemoryFence {
    StarvesClaims() {
      super(PassedWrites.AWAITED);
    }

    @Override
    void yieldToClaims() {}

    @Override
    boolean hasBusyWriters() {
      return true;
    }
  }
}
