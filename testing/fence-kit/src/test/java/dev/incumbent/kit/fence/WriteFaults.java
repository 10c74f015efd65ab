package dev.incumbent.kit.fence;

import static dev.incumbent.kit.fence.FaultyFence.that;

import dev.incumbent.error.Failure;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.kit.fence.FenceUnderTest.Step;
import java.util.List;
import java.util.stream.Stream;

/** Fences that mishandle a write. */
final class WriteFaults {
  private WriteFaults() {}

  static List<FaultyFence> all() {
    return Stream.of(ofTokens(), ofOtherPreconditions(), ofResponses())
        .flatMap(List::stream)
        .toList();
  }

  /** Faults in comparing a write's token and grant. */
  private static List<FaultyFence> ofTokens() {
    return List.of(
        that(
            "admits older tokens",
            AdmitsOlderTokens::new,
            FaultyFence.LONG_RACE,
            "s3_pausedClaimNeitherBlocksNorDisturbsItsSuccessor",
            "s4_reportsNoRejectionWhenAClaimsReplyIsLost",
            "s3_refusesAnOlderToken",
            "s3_tellsBothTokensOfAStaleWrite",
            "s3_largestOfRacingClaimsStands",
            "s3_nothingOfTheOldLandsAfterTheClaim",
            "s4_claimStandsByItself"),
        that(
            "ignores the grant of a write",
            IgnoresTheGrant::new,
            "s3_refusesAnEqualTokenOfAnotherGrant"),
        that("admits tokens above its own", AdmitsTokensAbove::new, "s3_stopsAWriterAboveTheFence"),
        that(
            "calls tokens above its own stale",
            CallsTokensAboveStale::new,
            "s3_stopsAWriterAboveTheFence"));
  }

  /** Faults in a write's other preconditions. */
  private static List<FaultyFence> ofOtherPreconditions() {
    return List.of(
        that(
            "admits every write until the first claim",
            AdmitsUntilTheFirstClaim::new,
            "s3_refusesAWriteBeforeTheFirstClaim"),
        that(
            "ignores the election of a write",
            IgnoresTheElection::new,
            "s3_refusesAWriteOfAnotherElection"),
        that(
            "admits writes without a token",
            AdmitsWithoutToken::new,
            "s3_refusesAWriteWithoutAToken"),
        that(
            "admits writes without a record",
            AdmitsWithoutRecord::new,
            "s3_refusesEveryWriteWhenItsRecordIsLost"));
  }

  /** Faults in a write's result. */
  private static List<FaultyFence> ofResponses() {
    return List.of(
        that(
            "acknowledges every second write without effect",
            DropsEverySecond::new,
            FaultyFence.LONG_RACE,
            "s3_pausedClaimNeitherBlocksNorDisturbsItsSuccessor",
            "s3_takesWhatTheCurrentGrantWrites",
            "s1_repeatsTheClaimOfTheSameGrant",
            "s3_nothingOfTheOldLandsAfterTheClaim"),
        that(
            "ignores renewals during a write",
            IgnoresRenewals::new,
            "s4_writeLastsAsLongAsItsLeadership"),
        that(
            "swaps the tokens of a stale write",
            SwapsTokens::new,
            "s3_tellsBothTokensOfAStaleWrite",
            "s3_largestOfRacingClaimsStands"));
  }

  private static final class AdmitsOlderTokens extends MemoryFence {
    @Override
    boolean admits(Claim writer) {
      return super.admits(writer) || writer.token().value() < storage.token;
    }
  }

  private static final class IgnoresTheGrant extends MemoryFence {
    @Override
    boolean admits(Claim writer) {
      return writer.token().value() == storage.token;
    }
  }

  private static final class AdmitsTokensAbove extends MemoryFence {
    @Override
    boolean admits(Claim writer) {
      return super.admits(writer) || (storage.token > 0 && writer.token().value() > storage.token);
    }
  }

  private static final class CallsTokensAboveStale extends MemoryFence {
    @Override
    Failure above(Claim writer) {
      return staleWrite(writer);
    }
  }

  private static final class AdmitsUntilTheFirstClaim extends MemoryFence {
    @Override
    boolean admits(Claim writer) {
      return super.admits(writer) || storage.token == 0;
    }
  }

  private static final class IgnoresTheElection extends MemoryFence {
    @Override
    void requireSpaceForWrite(TokenSpace space) {}
  }

  private static final class AdmitsWithoutToken extends MemoryFence {
    @Override
    void writeWithoutToken(String effect) {
      apply(effect);
    }
  }

  private static final class AdmitsWithoutRecord extends MemoryFence {
    @Override
    void requireRecordForWrite() {}

    @Override
    void requireRecordForClaim() {
      super.requireRecordForWrite();
    }
  }

  private static final class DropsEverySecond extends MemoryFence {
    private boolean drops;

    @Override
    void write(Claim writer, String effect) {
      synchronized (storage) {
        check(writer);
        if (!drops) {
          apply(effect);
        }
        drops = !drops;
      }
    }
  }

  private static final class IgnoresRenewals extends MemoryFence {
    @Override
    Step beginWrite(Claim writer, String effect) {
      long deadline = System.nanoTime() + writer.remaining().get().toNanos();
      Step finish = super.beginWrite(writer, effect);
      return () -> {
        if (System.nanoTime() - deadline > 0) {
          throw new IllegalStateException("idle for too long");
        }
        finish.run();
      };
    }
  }

  private static final class SwapsTokens extends MemoryFence {
    @Override
    Failure staleWrite(Claim writer) {
      return Failure.staleToken("the fence", storage.token, writer.token().value());
    }
  }
}
