package dev.incumbent.kit.fence;

import static dev.incumbent.kit.fence.FaultyFence.that;

import dev.incumbent.election.Leadership;
import dev.incumbent.error.Failure;
import dev.incumbent.error.IncumbentException;
import java.util.List;

/** Fences that end too few leaderships, or too many. */
final class RejectionFaults {
  private RejectionFaults() {}

  static List<FaultyFence> all() {
    return List.of(
        that(
            "lets a stale leadership continue",
            EndsNothing::new,
            "s3_staleRejectionEndsTheLeadership"),
        that(
            "ends a leadership after any rejection",
            EndsAfterAnyRejection::new,
            "s3_anotherTokenSpaceEndsNoLeadership"),
        that(
            "takes a callback's exception for its own",
            TrustsTheCallback::new,
            "s3_exceptionOfACallbackEndsNoLeadership"));
  }

  private static final class EndsNothing extends MemoryFence {
    @Override
    IncumbentException rejected(Leadership leader, Failure rejection) {
      return rejection.toException();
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
