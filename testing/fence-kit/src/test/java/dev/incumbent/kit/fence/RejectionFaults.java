package dev.incumbent.kit.fence;

import static dev.incumbent.kit.fence.FaultyFence.that;

import dev.incumbent.election.Leadership;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.LeadershipLostException;
import java.util.List;

/** Fences that end too few leaderships, or too many. */
final class RejectionFaults {
  private RejectionFaults() {}

  static List<FaultyFence> all() {
    return List.of(
        that(
            "lets a stale leadership continue",
            EndsNothing::new,
            "s3_staleRejectionEndsTheLeadership",
            "s3_rolledBackFenceEndsTheLeadership"),
        that(
            "lets a leadership continue after a rollback",
            EndsOnlyStaleLeaderships::new,
            "s3_rolledBackFenceEndsTheLeadership"),
        that(
            "takes the loss of an inner lock for its own",
            EndsAfterAnyLoss::new,
            "s3_lossInsideACallbackEndsNoLeadership"),
        that(
            "ends a leadership after any rejection",
            EndsAfterAnyRejection::new,
            "s3_anotherTokenSpaceEndsNoLeadership"),
        that(
            "takes a callback's exception for its own",
            TrustsTheCallback::new,
            "s3_exceptionOfACallbackEndsNoLeadership",
            "s3_lossInsideACallbackEndsNoLeadership"));
  }

  private static final class EndsNothing extends MemoryFence {
    @Override
    IncumbentException rejected(Leadership leader, Failure rejection) {
      return rejection.toException();
    }
  }

  private static final class EndsOnlyStaleLeaderships extends MemoryFence {
    @Override
    IncumbentException rejected(Leadership leader, Failure rejection) {
      return rejection.code() == FailureCode.STALE_TOKEN
          ? super.rejected(leader, rejection)
          : rejection.toException();
    }
  }

  private static final class EndsAfterAnyLoss extends MemoryFence {
    @Override
    void writeAs(Leadership leader, String effect, Runnable callback) {
      try {
        super.writeAs(leader, effect, callback);
      } catch (LeadershipLostException e) {
        throw rejected(leader, e.failure());
      }
    }
  }

  private static final class EndsAfterAnyRejection extends MemoryFence {
    @Override
    IncumbentException rejected(Leadership leader, Failure rejection) {
      leader.giveUp(rejection.message());
      return rejection.toException();
    }
  }

  private static final class TrustsTheCallback extends MemoryFence {
    @Override
    void writeAs(Leadership leader, String effect, Runnable callback) {
      try {
        super.writeAs(leader, effect, callback);
      } catch (IncumbentException e) {
        throw rejected(leader, e.failure());
      }
    }
  }
}
