package dev.incumbent.kit.fence;

import static dev.incumbent.kit.fence.FaultyFence.that;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.GrantId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/** Fences that mishandle a lost reply, a paused claim, a release or a long race. */
final class InterruptionFaults {
  private static final String WRITE = "s3_appliesAWriteOnceWhenItsReplyIsLost";
  private static final String PAUSE = "s3_pausedClaimNeitherBlocksNorDisturbsItsSuccessor";

  private InterruptionFaults() {}

  static List<FaultyFence> all() {
    return List.of(
        that("repeats a write whose reply was lost", WritesTwice::new, WRITE),
        that("reports a lost reply as not applied", DeniesAnAppliedWrite::new, WRITE),
        that(
            "reports its own repeated claim as stale",
            DeniesAnAppliedClaim::new,
            "s4_reportsNoRejectionWhenAClaimsReplyIsLost"),
        that("holds a lock while its claim is paused", HoldsALock::new, PAUSE),
        that("raises without comparing again after a pause", ResumesBlindly::new, PAUSE),
        that(
                "resets the fence on release",
                ResetsOnRelease::new,
                "s4_releaseNeitherLowersTheFenceNorDisturbsTheSuccessor")
            .andSometimesDetectedBy(FaultyFence.LONG_RACE, FaultyFence.CONTROL),
        that("applies a write late only after many claims", RarelyLate::new, FaultyFence.LONG_RACE),
        that("has a control that cannot be late", AtomicControl::new, FaultyFence.CONTROL));
  }

  private static final class WritesTwice extends MemoryFence {
    @Override
    void writeLosingTheReply(Claim writer, String effect) {
      write(writer, effect);
      write(writer, effect);
    }
  }

  private static final class DeniesAnAppliedWrite extends MemoryFence {
    @Override
    void writeLosingTheReply(Claim writer, String effect) {
      write(writer, effect);
      throw Failure.of(FailureCode.UNAVAILABLE, "the connection was lost").toException();
    }
  }

  private static final class DeniesAnAppliedClaim extends MemoryFence {
    @Override
    void claimLosingTheReply(Claim claim) throws InterruptedException {
      claim(claim);
      throw staleClaim(claim).toException();
    }
  }

  private static final class HoldsALock extends MemoryFence {
    private final ReentrantLock lock = new ReentrantLock();
    private volatile boolean stepping;

    @Override
    void claimInSteps(Claim claim, Runnable betweenSteps) throws InterruptedException {
      stepping = true;
      lock.lock();
      try {
        super.claimInSteps(claim, betweenSteps);
      } finally {
        lock.unlock();
      }
    }

    @Override
    public void claim(Claim claim) throws InterruptedException {
      if (stepping) {
        lock.lock();
        lock.unlock();
      }
      super.claim(claim);
    }
  }

  private static final class ResumesBlindly extends MemoryFence {
    @Override
    void claimInSteps(Claim claim, Runnable betweenSteps) {
      betweenSteps.run();
      synchronized (storage) {
        requireNewer(claim);
      }
      betweenSteps.run();
      synchronized (storage) {
        raise(claim);
      }
    }
  }

  private static final class ResetsOnRelease extends MemoryFence {
    @Override
    public void release(GrantId grant) {
      synchronized (storage) {
        storage.token = 0;
      }
    }
  }

  /** The short race ends at token 10. */
  private static final class RarelyLate extends MemoryFence {
    @Override
    Duration raceLength() {
      return Duration.ofSeconds(30);
    }

    @Override
    void write(Claim writer, String effect) {
      if (writer.token().value() > 10) {
        writeInTwoSteps(writer, effect);
      } else {
        super.write(writer, effect);
      }
    }
  }

  private static final class AtomicControl extends MemoryFence {
    @Override
    void writeInTwoSteps(Claim writer, String effect) {
      write(writer, effect);
    }
  }
}
