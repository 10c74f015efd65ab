package dev.incumbent.kit.fence;

import static dev.incumbent.kit.fence.FaultyFence.that;

import dev.incumbent.election.Leadership;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.threads.internal.WriteDeadline;
import java.time.Duration;
import java.util.List;

/** Fences that fail a valid leader, or serve one whose lease has ended. */
final class ValidLeaderFaults {
  private ValidLeaderFaults() {}

  static List<FaultyFence> all() {
    return List.of(
        that(
            "takes a write's timeout from the lease that is left when it is sent",
            TimesOutWithTheLease::new,
            "s4_writeWaitsForASlowStoreWhileItsLeaseIsRenewed",
            "s7_writeStopsWaitingWhenItsLeaseEnds"),
        that(
            "waits for its own timeout after the lease has ended",
            IgnoresTheLease::new,
            "s7_writeStopsWaitingWhenItsLeaseEnds"),
        that(
            "rejects every write after the stop signal",
            RejectsTheCheckpoint::new,
            "s5_lastCheckpointIsAppliedAfterTheStopSignal"),
        that(
            "applies a checkpoint after the loss",
            AppliesALateCheckpoint::new,
            "s7_lastCheckpointIsRejectedAfterTheLoss"),
        that(
            "checks nothing before the failover",
            HasNoPreFlightCheck::new,
            "s4_preFlightCheckReportsAFenceThatCannotBeClaimed"));
  }

  private static final class TimesOutWithTheLease extends MemoryFence {
    @Override
    WriteDeadline deadline(Claim writer) {
      return WriteDeadline.after(writer.remaining().get());
    }
  }

  private static final class IgnoresTheLease extends MemoryFence {
    @Override
    WriteDeadline deadline(Claim writer) {
      return WriteDeadline.after(Duration.ofSeconds(1));
    }
  }

  private static final class RejectsTheCheckpoint extends MemoryFence {
    @Override
    void requireLeaseForCheckpoint(Leadership leader) throws Exception {
      leader.call(() -> WriterIdentity.of(leader).requireMillisLeft("nothing was written"));
    }
  }

  private static final class AppliesALateCheckpoint extends MemoryFence {
    @Override
    void requireLeaseForCheckpoint(Leadership leader) {}
  }

  private static final class HasNoPreFlightCheck extends MemoryFence {
    @Override
    public void rehearse() {}
  }
}
